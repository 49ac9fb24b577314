import type { ServiceSpecJson } from "@waggle/client";

/** A field of a service's spec, at any depth. */
export interface Place<T> {
  readonly read: (spec: ServiceSpecJson) => T | undefined;
  /** Returns the spec with a new value here. Creates the missing objects above it. */
  readonly write: (spec: ServiceSpecJson, value: T | undefined) => ServiceSpecJson;
  /** A field of this one. `initial` is its value if it is missing. */
  readonly at: <K extends keyof T>(key: K, initial?: T[K]) => Place<NonNullable<T[K]>>;
}

function place<T>(read: Place<T>["read"], write: Place<T>["write"]): Place<T> {
  return {
    read,
    write,
    at: (key, initial) =>
      place(
        (spec) => read(spec)?.[key] ?? initial ?? undefined,
        (spec, value) => write(spec, { ...read(spec), [key]: value } as T),
      ),
  };
}

/** The whole spec. */
export const service: Place<ServiceSpecJson> = place(
  (spec) => spec,
  (spec, value) => value ?? spec,
);
