import type { AccessScope } from "../../../rules/ownership.ts";

/**
 * An access rule. It names what the role `deploy` may not use, such as `the capability SYS_ADMIN`.
 * `undefined` if the value is allowed.
 */
export type Rule<T> = (value: T, scope: AccessScope) => string | undefined;

/** Allows every value. */
export const any = (): undefined => undefined;

/**
 * Combines one rule for each field, so that a new field does not compile without a decision. Absent
 * values are allowed.
 */
export function fields<T extends object>(rules: {
  readonly [K in keyof T]-?: Rule<NonNullable<T[K]>>;
}): Rule<T> {
  const entries = Object.entries(rules) as [keyof T, Rule<unknown>][];
  return (value, scope) =>
    each<(typeof entries)[number]>(([key, rule]) =>
      value[key] === undefined ? undefined : rule(value[key], scope),
    )(entries, scope);
}

export function each<T>(rule: Rule<T>): Rule<readonly T[]> {
  return (items, scope) => {
    for (const item of items) {
      const refused = rule(item, scope);
      if (refused !== undefined) return refused;
    }
    return undefined;
  };
}

/** Allows only `false`, and absence. */
export function never(what: string): Rule<unknown> {
  return (value) => (value === false ? undefined : what);
}

export function oneOf(noun: string, allowed: readonly string[]): Rule<string> {
  return (value) => (allowed.includes(value) ? undefined : `the ${noun} ${value}`);
}

export function keys(rule: Rule<string>): Rule<Readonly<Record<string, string>>> {
  return (map, scope) => each(rule)(Object.keys(map), scope);
}
