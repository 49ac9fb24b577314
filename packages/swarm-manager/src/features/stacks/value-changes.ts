// Describes changes to variables, secrets and configs by name, never by value.
import type { StackService, View } from "@waggle/swarm-state";
import { FILE_KINDS } from "../../rules/stack-members.ts";
import { givenName, isBlank } from "./files.ts";

interface Value {
  readonly state: "set" | "empty" | "unset";
  /** Equal for equal values. */
  readonly identity: string;
}

const ADDED = { set: "is added", empty: "is added, but empty", unset: "is added without a value" };
const CHANGED = { set: "gets a value", empty: "becomes empty", unset: "loses its value" };

/**
 * Lists the changed values, such as `variable TOKEN` with `is removed`. A missing password must not
 * look like a new one.
 */
export function valueChanges(
  view: View,
  old: StackService,
  next: StackService,
): Map<string, string> {
  const [before, after] = [valuesOf(view, old), valuesOf(view, next)];
  const changes = new Map<string, string>();
  for (const key of new Set([...before.keys(), ...after.keys()])) {
    const [a, b] = [before.get(key), after.get(key)];
    if (b === undefined) changes.set(key, "is removed");
    else if (a === undefined) changes.set(key, ADDED[b.state]);
    else if (a.identity !== b.identity) {
      changes.set(key, a.state === b.state ? "gets another value" : CHANGED[b.state]);
    }
  }
  return changes;
}

/** Lists the variables, secrets and configs that lose their value. */
export function emptiedValues(view: View, old: StackService, next: StackService): string[] {
  const before = valuesOf(view, old);
  return [...valuesOf(view, next)]
    .filter(([key, { state }]) => state !== "set" && before.get(key)?.state === "set")
    .map(([key]) => key);
}

function valuesOf(view: View, service: StackService): Map<string, Value> {
  const values = new Map<string, Value>();
  for (const entry of service.spec.task.container.env) {
    const [name] = entry.split("=", 1);
    const state = entry.trimEnd() === `${name}=` ? "empty" : "set";
    values.set(`variable ${name}`, { state: entry === name ? "unset" : state, identity: entry });
  }
  for (const { key, name, isEmpty } of filesOf(view, service)) {
    values.set(key, { state: isEmpty ? "empty" : "set", identity: name });
  }
  return values;
}

type UsedFile = StackService["secrets"][number] & {
  readonly key: string;
  readonly isEmpty: boolean;
};

/** The secrets and configs of a service, each with the words that name it. */
export function filesOf(view: View, service: StackService): UsedFile[] {
  return FILE_KINDS.flatMap((kind) =>
    service[`${kind}s`].map((reference) => {
      const content = view.byName(kind, reference.name)?.spec;
      const key = `${kind} ${content ? givenName(content) : reference.name}`;
      return { ...reference, key, isEmpty: content !== undefined && isBlank(content) };
    }),
  );
}
