// What a removed stack leaves under its name. Only an administrator knows whether the next user of
// that name is the same team.
import { type Caller, type View, volumeNamed } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { precondition } from "../../errors.ts";
import { copiesOf } from "../../planner/volumes/copies.ts";
import { allStoresOf } from "../../rules/copy-stores.ts";
import { shellQuote } from "../../rules/format.ts";
import { stackOfVolume } from "../../rules/ownership.ts";
import { volumeOfAside } from "../../rules/set-aside-volumes.ts";
import { FILE_KINDS, FILE_LABEL, isRunningStack } from "../../rules/stack-members.ts";

const NAMED_REMAINS_MAX = 5;

interface Remain {
  readonly stack: string | undefined;
  readonly what: string;
  /** The command that deletes it. */
  readonly command: string;
}

/**
 * Refuses to give a user what removed stacks have left.
 * @param isNew - Whether the user gains this stack.
 * @throws ControlError `failed-precondition`
 */
export function requireNoRemains(
  view: View,
  user: Caller,
  isNew: (stack: string) => boolean,
): void {
  const found = [...objectRemains(view), ...volumeRemains(view, user)].filter(
    ({ stack }) => stack !== undefined && isNew(stack) && !isRunningStack(view, stack),
  );
  if (found.length === 0) return;
  const named = found.slice(0, NAMED_REMAINS_MAX);
  const more = found.length > named.length ? `, and ${found.length - named.length} more` : "";
  const commands = new Set(named.map(({ command }) => `\`${command}\``));
  throw precondition(
    `user ${user.name} would get what an earlier stack of the same name has left: ${named.map(({ what }) => what).join(", ")}${more}. Nothing changed.` +
      ` If that is meant for this user, add --inherit. Otherwise choose another stack name, or delete it: ${[...commands].join(", ")}.`,
  );
}

function* objectRemains(view: View): Generator<Remain> {
  for (const { name: stack, items } of view.list("variables")) {
    if (items.every(({ isAhead }) => isAhead)) continue;
    const command = `swarm-node env rm --all -p ${stack}`;
    yield { stack, what: `the stored variables of ${stack}`, command };
  }
  for (const { name: stack } of view.list("stack")) {
    yield { stack, what: `the revisions of ${stack}`, command: `swarm-node stack rm ${stack}` };
  }
  for (const kind of FILE_KINDS) {
    for (const { spec } of view.listBy(kind, "label", FILE_LABEL)) {
      const stack = spec.labels[STACK_LABEL] ?? "";
      const command = `swarm-node stack rm ${shellQuote(stack)}`;
      yield { stack, what: `${kind} ${spec.name}`, command };
    }
  }
}

function* volumeRemains(view: View, caller: Caller): Generator<Remain> {
  const names = new Set(Array.from(view.list("volume"), ({ name }) => name));
  for (const { description } of view.list("node")) {
    const { items = [], stored = [] } = description?.engine.volumes ?? {};
    for (const { name } of [...items, ...stored]) names.add(name);
  }
  for (const name of names) {
    if (!hasEarlierData(view, name)) continue;
    const command = `swarm-node volume rm ${shellQuote(name)}`;
    yield { stack: stackOfVolume({ view, caller }, name), what: `volume ${name}`, command };
  }
}

/** A volume without a pin, an owner or a standby copy was made by hand, and never used. */
function hasEarlierData(view: View, name: string): boolean {
  const pin = volumeNamed(view, name);
  if (allStoresOf(view, name).length > 0 || volumeOfAside(name) !== undefined) return true;
  if (pin === undefined) return copiesOf(view, name).some(({ stack }) => stack !== undefined);
  return pin.nodeId !== "" || copiesOf(view, name).length > 0;
}
