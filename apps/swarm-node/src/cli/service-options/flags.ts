// The kinds of rows in the table of options. Each yields the flags of `service create` and
// `service update`.
import type { Client, ServiceSpecJson } from "@waggle/client";
import type { CliIo } from "../../io/cli-io.ts";
import { pairs, type Reader } from "./values.ts";

/** An accessor for a field of a service spec, at any depth. */
export interface SpecField<T> {
  readonly read: (spec: ServiceSpecJson) => T | undefined;
  /** Returns the spec with a new value here. Creates the missing objects above it. */
  readonly write: (spec: ServiceSpecJson, value: T | undefined) => ServiceSpecJson;
  /** A field of this one. `initial` is its value if it is missing. */
  readonly at: <K extends keyof T>(key: K, initial?: T[K]) => SpecField<NonNullable<T[K]>>;
}

function createSpecField<T>(
  read: SpecField<T>["read"],
  write: SpecField<T>["write"],
): SpecField<T> {
  return {
    read,
    write,
    at: (key, initial) =>
      createSpecField(
        (spec) => read(spec)?.[key] ?? initial ?? undefined,
        (spec, value) => write(spec, { ...read(spec), [key]: value } as T),
      ),
  };
}

/** The whole spec. */
export const service: SpecField<ServiceSpecJson> = createSpecField(
  (spec) => spec,
  (spec, value) => value ?? spec,
);

/** What a change may use to look up names and to read files. */
export interface SpecChangeContext {
  readonly client: Pick<Client, "secrets" | "configs" | "networks">;
  readonly io: Pick<CliIo, "env" | "signal">;
}

/** What one flag on the command line does to a spec. */
export type SpecChange = (
  spec: ServiceSpecJson,
  context: SpecChangeContext,
) => ServiceSpecJson | Promise<ServiceSpecJson>;

export interface Flag {
  /** As in the help: `-u, --user <user>`. */
  readonly usage: string;
  readonly help: string;
  /** Default: both commands. */
  readonly only?: "create" | "update";
  readonly choices?: readonly string[] | undefined;
  /** The flags that must not be given with this one, in camel case. */
  readonly conflicts?: readonly string[];
  /**
   * Parses the flag's value. `isFirst` is true for its first occurrence on the command line.
   *
   * @throws InvalidArgumentError
   */
  readonly read: (text: string, isFirst: boolean) => SpecChange;
}

/** A flag that sets a field. */
export function value<T>(
  usage: string,
  at: SpecField<T>,
  read: Reader<NoInfer<T>>,
  help: string,
): Flag {
  return { usage, help, choices: read.choices, read: (text) => set(at, read(text)) };
}

export function set<T>(at: SpecField<T>, to: NoInfer<T> | undefined): SpecChange {
  return (spec) => at.write(spec, to);
}

/** A flag without a value. As with docker, `--flag=false` turns it off. */
export function toggle(usage: string, at: SpecField<boolean>, help: string): Flag[] {
  const long = longName(usage);
  return [
    { usage, help, read: () => set(at, true) },
    { usage: `${long}=false`, help: `undo ${long}`, only: "update", read: () => set(at, false) },
  ];
}

/** How the items of a list are read, replaced and removed. */
export interface ListItemRules<T> {
  readonly read: (text: string) => readonly T[];
  /** Completes an item with what only the node or the environment knows. */
  readonly resolve?: (item: T, context: SpecChangeContext) => T | Promise<T>;
  /** A new item replaces the one with the same key. */
  readonly keyOf: (item: T) => string;
  /** What the `-rm` flag takes, for the help. */
  readonly removedBy: string;
  /** Reads the value of the `-rm` flag. Default: it is a key. */
  readonly removes?: (
    text: string,
  ) => (item: T, context: SpecChangeContext) => boolean | Promise<boolean>;
}

/** `--x` for a new service; `--x-rm` and `--x-add` for an update. */
export function list<T>(
  usage: string,
  at: SpecField<readonly T[]>,
  items: ListItemRules<T>,
  help: string,
): Flag[] {
  const { keyOf, removes = (key) => (item) => keyOf(item) === key } = items;
  return addAndRemove(
    { usage, help, read: (text) => add(at, items, items.read(text)) },
    items.removedBy,
    (text) => {
      const isRemoved = removes(text);
      return async (spec, context) => {
        const kept: T[] = [];
        for (const item of at.read(spec) ?? []) {
          if (!(await isRemoved(item, context))) kept.push(item);
        }
        return at.write(spec, kept);
      };
    },
  );
}

/**
 * Adds or replaces list items. A replaced item keeps its position, so adding an existing one
 * restarts no task.
 */
export function add<T>(
  at: SpecField<readonly T[]>,
  items: ListItemRules<T>,
  added: readonly T[],
): SpecChange {
  const { keyOf, resolve = (item: T) => item } = items;
  return async (spec, context) => {
    const all = [...(at.read(spec) ?? [])];
    for (const item of added) all.push(await resolve(item, context));
    return at.write(spec, [...new Map(all.map((item) => [keyOf(item), item])).values()]);
  };
}

type TextMap = Readonly<Record<string, string>>;

/** The same as {@link list}, for `key=value`. */
export function map(usage: string, at: SpecField<TextMap>, help: string): Flag[] {
  return addAndRemove({ usage, help, read: (text) => setKey(at, text) }, "key", (key) => (spec) => {
    const kept = Object.entries(at.read(spec) ?? {}).filter(([name]) => name !== key);
    return at.write(spec, Object.fromEntries(kept));
  });
}

export function setKey(at: SpecField<TextMap>, text: string): SpecChange {
  const entry = pairs([text]);
  return (spec) => at.write(spec, { ...at.read(spec), ...entry });
}

/**
 * Creates the `-rm` and `-add` flags. Removal is applied first, so one update can replace an item.
 */
function addAndRemove(flag: Flag, removedBy: string, remove: Flag["read"]): Flag[] {
  const long = longName(flag.usage);
  const argument = flag.usage.slice(flag.usage.indexOf("<"));
  return [
    { ...flag, only: "create", help: `${flag.help} (repeatable)` },
    {
      usage: `${long}-rm <${removedBy}>`,
      help: "remove an entry (repeatable)",
      only: "update",
      read: remove,
    },
    {
      ...flag,
      only: "update",
      usage: `${long}-add ${argument}`,
      help: `add or replace: ${flag.help} (repeatable)`,
    },
  ];
}

function longName(usage: string): string {
  return /--[\w-]+/.exec(usage)?.[0] ?? usage;
}
