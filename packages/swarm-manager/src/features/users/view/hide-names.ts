// Plans, explanations and refusals are computed from the whole state, because other stacks take
// ports, host names and capacity. This removes the names of those stacks from the result.
import { type SwarmObject, volumeNamed } from "@waggle/swarm-state";
import { seesStack } from "@waggle/swarm-state/internal";
import { isKnownStack } from "../../../rules/ownership.ts";
import { findStack, MEMBER_KINDS } from "../../../rules/stack-members.ts";
import type { Sight } from "./sight.ts";

const HIDDEN = "<hidden>";

const WORD = /(?:\*\.)?\w(?:[\w.-]*\w)?/g;
/** A word of only letters may be prose. It counts as a name only after these words. */
const BEFORE_NAME = /\b(?:(?:stack|service|network|secret|config|volume)s?:?|of|by) ['"]?$/i;
const BEFORE_STACK = /\b(?:stack|-p) ['"]?$/i;
const BEFORE_LENGTH_MAX = 12;

/**
 * Copies plain data without the names and ids of objects that the user does not see.
 * @param request - Its words stay, because hiding one would confirm a guess.
 */
export function hideNames<T>(sight: Sight, request: unknown, value: T): T {
  let typed: Set<string> | undefined;
  const objects = new Map<string, boolean>();
  const isForeign = (word: string): boolean =>
    objects.getOrInsertComputed(word, () => namesForeignObject(sight, word));
  const hideWord = (word: string, at: number, text: string): string => {
    const before = text.slice(Math.max(0, at - BEFORE_LENGTH_MAX), at);
    const isName =
      (BEFORE_STACK.test(before) && isForeignStack(sight, word)) ||
      ((/[^a-z]/i.test(word) || BEFORE_NAME.test(before)) && isForeign(word));
    if (!isName) return word;
    typed ??= new Set(JSON.stringify([request]).match(WORD));
    return typed.has(word) ? word : HIDDEN;
  };
  const copy = (part: unknown): unknown => {
    if (typeof part === "string") return part.replaceAll(WORD, hideWord);
    if (typeof part !== "object" || part === null) return part;
    if (Array.isArray(part)) {
      return part.filter((item) => !isReference(item) || !isForeign(item.id)).map(copy);
    }
    return Object.fromEntries(Object.entries(part).map(([key, each]) => [key, copy(each)]));
  };
  return copy(value) as T;
}

/** Whether it is a `NamedObject`, such as those that a finding relates to. */
function isReference(item: unknown): item is { readonly id: string } {
  return typeof item === "object" && item !== null && "kind" in item && "id" in item;
}

function isForeignStack({ view, caller }: Sight, name: string): boolean {
  return !seesStack(caller, name) && isKnownStack(view, name);
}

function namesForeignObject(sight: Sight, word: string): boolean {
  const { view } = sight;
  const found: (SwarmObject | undefined)[] = [
    ...MEMBER_KINDS.flatMap((kind) => [view.get(kind, word), view.byName(kind, word)]),
    view.get("task", word),
    findStack(view, word),
    // The name of a task begins with that of its service.
    view.byName("service", /^([\w-]+)\.(?:\d+|\w{25})\b/.exec(word)?.[1] ?? ""),
    volumeNamed(view, word),
    ...view.listBy("service", "host", word),
  ];
  const named = found.filter((object) => object !== undefined);
  if (named.length === 0) {
    return view.countBy("node", "volume", word) > 0 && !sight.seesVolume(word);
  }
  return !named.some((object) => sight.sees(object)) && view.byName("node", word) === undefined;
}
