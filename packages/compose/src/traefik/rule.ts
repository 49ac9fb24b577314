// The expressions of Traefik, such as Host(`a`) && !PathPrefix(`/b`).
import { DEPTH_MAX } from "../limits.ts";
import { asWritten, type Setting } from "./settings.ts";

/** A text, and its form with variables for a Compose file. */
export interface Literal {
  readonly text: string;
  readonly written: string;
}

/** A call such as Host(`a`). */
export interface Matcher {
  /** In lower case. It is empty for an expression that cannot be read. */
  readonly name: string;
  readonly values: readonly Literal[];
}

/** A parsed expression. */
export type Rule =
  | Matcher
  | { readonly operator: "&&" | "||" | "!"; readonly operands: readonly Rule[] };

/** For how many of some requests a rule is true. */
export type Share = "all" | "some" | "none";

const TOKEN = /`[^`]*`|"[^"\\]*"|&&|\|\||\w+|\S/g;
const EVERY_HOST = /^\^?(?:\.[*+]|\{\w+:\.[*+]\})\$?$/;

/** Parses an expression. */
export function parseRule(setting: Setting): Rule {
  const tokens = [...setting.value.matchAll(TOKEN)].reverse();
  const accept = (text: string): boolean => tokens.at(-1)?.[0] === text && !!tokens.pop();
  const expect = (text: string): void => {
    if (!accept(text)) throw new SyntaxError(`expected ${text}`);
  };
  const literal = (): Literal => {
    const { 0: token = "", index = 0 } = tokens.pop() ?? {};
    if (!/^[`"]./s.test(token)) throw new SyntaxError("expected a string");
    const text = token.slice(1, -1);
    return { text, written: asWritten(setting, text, index + 1) };
  };
  const term = (depth: number): Rule => {
    if (depth > DEPTH_MAX) throw new SyntaxError("nested too deeply");
    if (accept("!")) return { operator: "!", operands: [term(depth + 1)] };
    if (accept("(")) {
      const inner = sequence("||", depth + 1);
      expect(")");
      return inner;
    }
    const name = tokens.pop()?.[0].toLowerCase() ?? "";
    expect("(");
    const values = [literal()];
    while (accept(",")) values.push(literal());
    expect(")");
    return { name: name === "hostheader" ? "host" : name, values };
  };
  const sequence = (operator: "&&" | "||", depth: number): Rule => {
    const operands: Rule[] = [];
    do operands.push(operator === "||" ? sequence("&&", depth) : term(depth));
    while (accept(operator));
    return { operator, operands };
  };
  try {
    const rule = sequence("||", 0);
    if (tokens.length === 0) return rule;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  return { name: "", values: [] };
}

/** The arguments of all matchers with one of these names. */
export function valuesOf(rule: Rule, ...names: string[]): Literal[] {
  if ("operands" in rule) return rule.operands.flatMap((each) => valuesOf(each, ...names));
  return names.includes(rule.name) ? [...rule.values] : [];
}

/** Evaluates a rule from the results of its matchers. */
export function evaluate(rule: Rule, test: (matcher: Matcher) => Share): Share {
  if (!("operands" in rule)) return test(rule);
  const shares = rule.operands.map((operand) => evaluate(operand, test));
  if (rule.operator === "||") return largest(shares);
  if (rule.operator === "!") {
    return ({ all: "none", some: "some", none: "all" } as const)[largest(shares)];
  }
  return (["none", "some"] as const).find((share) => shares.includes(share)) ?? "all";
}

/**
 * Which of the requests to a host, at and below a path, a rule matches. Longer paths that a rule
 * names do not count, because the caller asks about them separately.
 */
export function shareOf(rule: Rule, host: string, path: string | undefined): Share {
  const test = (name: string, text: string): Share => {
    if (name === "host" && text.startsWith("*.")) {
      // Only some releases of Traefik know wildcards.
      return host !== text && host.endsWith(text.slice(1)) ? "some" : is(host === text);
    }
    if (name === "host") return is(text.toLowerCase() === host);
    if (name === "hostregexp" && EVERY_HOST.test(text)) return "all";
    if (path === undefined || !isPlainPath(text)) return "some";
    if (name === "pathprefix") return is(`${path}/`.startsWith(text));
    return name === "path" && trimPath(text) !== path ? "none" : "some";
  };
  return evaluate(rule, ({ name, values }) =>
    name === "" ? "some" : largest(values.map(({ text }) => test(name, text))),
  );
}

/** Whether a route can have this path. */
export function isPlainPath(text: string): boolean {
  return /^(?=\/)(?:\/[\w.~@:+,=-]+)*\/?$/.test(text);
}

/** Whether a route with this prefix gets the paths below `path`. */
export function isBelow(path: string, prefix: string): boolean {
  return prefix === "/" || `${path}/`.startsWith(`${prefix}/`);
}

/** Removes a final slash. */
export function trimPath(path: string): string {
  return path.replace(/(?<=.)\/$/, "");
}

function is(isMatch: boolean): Share {
  return isMatch ? "all" : "none";
}

function largest(shares: readonly Share[]): Share {
  return (["all", "some"] as const).find((share) => shares.includes(share)) ?? "none";
}
