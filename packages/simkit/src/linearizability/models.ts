import type { SequentialModel } from "./operation.ts";

/** Operations on a single value. `compare-and-set` returns whether the value was set. */
export type RegisterInput =
  | { readonly kind: "read" }
  | { readonly kind: "write"; readonly value: string }
  | { readonly kind: "compare-and-set"; readonly expected: string; readonly value: string };

/** The value of a read, the success of a compare-and-set; irrelevant for a write. */
export type RegisterOutput = string | boolean;

/** Model of a single value with an initial value. */
export function registerModel(
  initial: string,
): SequentialModel<string, RegisterInput, RegisterOutput> {
  return { initial, step: stepRegister, fingerprint: (value) => value };
}

function stepRegister(
  state: string,
  input: RegisterInput,
  output: RegisterOutput | undefined,
): string | undefined {
  switch (input.kind) {
    case "read":
      return output === undefined || output === state ? state : undefined;
    case "write":
      return input.value;
    case "compare-and-set": {
      const sets = state === input.expected;
      if (output !== undefined && output !== sets) return undefined;
      return sets ? input.value : state;
    }
  }
}

/** Operations on one of many keys. Initially, no key exists (undefined). */
export interface MapInput {
  readonly key: string;
  readonly operation: RegisterInput | { readonly kind: "delete" };
}

/**
 * Model of a map: a register per key. The empty string means that the key does not exist; writing
 * the empty string is the same as deleting the key.
 */
export function mapModel(): SequentialModel<string, MapInput, RegisterOutput> {
  return {
    initial: "",
    step: (state, { operation }, output) =>
      operation.kind === "delete" ? "" : stepRegister(state, operation, output),
    fingerprint: (value) => value,
    partition: ({ key }) => key,
  };
}

/** Operations of a store with versioned objects. Writes contain the version that they read. */
export type VersionedInput =
  | { readonly kind: "get"; readonly id: string }
  | { readonly kind: "create"; readonly id: string; readonly value: string }
  | {
      readonly kind: "update";
      readonly id: string;
      readonly version: number;
      readonly value: string;
    }
  | { readonly kind: "remove"; readonly id: string; readonly version: number };

/**
 * `found`: result of a get · `absent`: the object does not exist · `written`: with the new version
 * · `removed` · `stepRefusedWrite`: the version was outdated, or the object already exists.
 */
export type VersionedOutput =
  | { readonly kind: "found"; readonly version: number; readonly value: string }
  | { readonly kind: "written"; readonly version: number }
  | { readonly kind: "absent" | "removed" | "refused" };

/** `exact` is false after a write with an unknown outcome. Then any higher version is possible. */
export interface VersionedObject {
  readonly value: string | undefined;
  readonly version: number;
  readonly exact: boolean;
}

/**
 * Model of a store with versioned objects, such as that of the swarm. Versions of an object only
 * increase, even after its removal.
 */
export function versionedStoreModel(): SequentialModel<
  VersionedObject,
  VersionedInput,
  VersionedOutput
> {
  return {
    initial: { value: undefined, version: 0, exact: true },
    step: stepVersioned,
    fingerprint: ({ value, version, exact }) => `${String(exact)} ${version} ${value ?? "-"}`,
    partition: ({ id }) => id,
  };
}

function stepVersioned(
  state: VersionedObject,
  input: VersionedInput,
  output: VersionedOutput | undefined,
): VersionedObject | undefined {
  if (input.kind === "get") return stepRead(state, output);
  const fits =
    input.kind === "create" ? state.value === undefined : matchesVersion(state, input.version);
  if (output?.kind === "refused") return stepRefusedWrite(state, input);
  if (!fits) return output === undefined ? state : undefined;
  if (input.kind === "remove") {
    const removed = { ...state, value: undefined, version: input.version };
    return output === undefined || output.kind === "removed" ? removed : undefined;
  }
  const least = input.kind === "create" ? state.version : input.version;
  if (output === undefined) return { value: input.value, version: least, exact: false };
  if (output.kind !== "written" || output.version <= least) return undefined;
  return { value: input.value, version: output.version, exact: true };
}

function matchesVersion({ value, version, exact }: VersionedObject, wanted: number): boolean {
  return value !== undefined && (exact ? wanted === version : wanted > version);
}

/**
 * Checks a rejected write, which does not change the state. It is correct if the write did not
 * match; with an inexact version, that is always possible.
 */
function stepRefusedWrite(
  state: VersionedObject,
  input: VersionedInput,
): VersionedObject | undefined {
  if (input.kind === "create") return state.value === undefined ? undefined : state;
  const certain = input.kind !== "get" && state.exact && matchesVersion(state, input.version);
  return certain ? undefined : state;
}

function stepRead(
  state: VersionedObject,
  output: VersionedOutput | undefined,
): VersionedObject | undefined {
  if (output === undefined) return state;
  if (output.kind === "absent") return state.value === undefined ? state : undefined;
  if (output.kind !== "found" || output.value !== state.value) return undefined;
  if (!matchesVersion(state, output.version)) return undefined;
  return { ...state, version: output.version, exact: true };
}
