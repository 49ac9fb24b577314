// The expressions of Traefik, such as Host(`a`) && !PathPrefix(`/b`).
import { DEPTH_MAX } from "../limits.ts";
import { asWritten, escaped, type Setting } from "./settings.ts";

/** A text, and its form with variables for a Compose file. */
export interface Literal {
  readonly text: string;
  readonly written: string;
}

/** A call such as Host(`a`). */
export interface Matcher {
  /** In lower case. It is empty for an expression that cannot be read. */
  readonly name: string;
  readonly writtenName: string;
  /** Why the expression cannot be read, and the fix. */
  readonly syntaxError?: string;
  readonly values: readonly Literal[];
}

/** A parsed expression. */
export type Rule =
  | Matcher
  | { readonly operator: "&&" | "||" | "!"; readonly operands: readonly Rule[] };

/** For how many of some requests a rule is true. */
export type Share = "all" | "some" | "none";

const TOKEN = /`[^`]*`|"(?:[^"\\]|\\.)*"|&&|\|\||\w+|\S/g;

/** Parses an expression. */
export function parseRule(setting: Setting): Rule {
  const tokens = [...setting.value.matchAll(TOKEN)].reverse();
  const accept = (text: string): boolean => tokens.at(-1)?.[0] === text && !!tokens.pop();
  const fail = (expected: string): never => {
    const index = tokens.at(-1)?.index;
    const where = index === undefined ? "at its end" : `at character ${index + 1}`;
    throw new SyntaxError(`it needs ${expected} ${where}`);
  };
  const literal = (): Literal => {
    const { 0: token = "", index = 0 } = tokens.at(-1) ?? {};
    if (!/^[`"]./s.test(token)) fail("a text in backticks");
    tokens.pop();
    const text = token.slice(1, -1);
    if (token.startsWith("`") || !text.includes("\\")) {
      return { text, written: asWritten(setting, text, index + 1) };
    }
    if (!/^(?:[^\\]|\\[\\"])*$/.test(text)) {
      throw new SyntaxError("a text with a backslash needs backticks instead of double quotes");
    }
    const unescaped = text.replace(/\\(.)/g, "$1");
    return { text: unescaped, written: escaped(unescaped) };
  };
  const term = (depth: number): Rule => {
    if (depth > DEPTH_MAX) throw new SyntaxError("it is nested too deeply");
    if (accept("!")) return { operator: "!", operands: [term(depth + 1)] };
    if (accept("(")) {
      const inner = sequence("||", depth + 1);
      return accept(")") ? inner : fail(")");
    }
    const writtenName = tokens.at(-1)?.[0] ?? "";
    if (!/^\w/.test(writtenName)) fail("a matcher such as Host");
    tokens.pop();
    if (!accept("(")) fail("(");
    const values = [literal()];
    while (accept(",") && tokens.at(-1)?.[0] !== ")") values.push(literal());
    if (!accept(")")) fail(")");
    const name = writtenName.toLowerCase();
    return { name: name === "hostheader" ? "host" : name, writtenName, values };
  };
  const sequence = (operator: "&&" | "||", depth: number): Rule => {
    const operands: Rule[] = [];
    do operands.push(operator === "||" ? sequence("&&", depth) : term(depth));
    while (accept(operator));
    return { operator, operands };
  };
  try {
    const rule = sequence("||", 0);
    return tokens.length === 0 ? rule : fail("&& or ||");
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return { name: "", writtenName: "", syntaxError: error.message, values: [] };
  }
}

/** All matchers of a rule. */
export function matchersOf(rule: Rule): Matcher[] {
  return "operands" in rule ? rule.operands.flatMap(matchersOf) : [rule];
}

/** The arguments of all matchers with one of these names. */
export function valuesOf(rule: Rule, ...names: string[]): Literal[] {
  return matchersOf(rule).flatMap(({ name, values }) => (names.includes(name) ? values : []));
}

/** The host names in a rule. Their texts are in lower case, and have no final dot. */
export function hostsOf(rule: Rule): Literal[] {
  return valuesOf(rule, "host").map(({ text, written }) => ({
    text: canonicalHost(text),
    written: written.replace(/\.$/, ""),
  }));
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
  return shareBy(rule, host, (name, text) => {
    if (path === undefined) return "some";
    if (name === "pathprefix") return is(`${path}/`.startsWith(text));
    return trimPath(text) === path ? "some" : "none";
  });
}

/** Which of the requests to a host, for exactly this path, a rule matches. */
export function shareAt(rule: Rule, host: string, path: string): Share {
  return shareBy(rule, host, (name, text) =>
    is(name === "pathprefix" ? path.startsWith(text) : path === text),
  );
}

function shareBy(
  rule: Rule,
  host: string,
  testPath: (name: "path" | "pathprefix", text: string) => Share,
): Share {
  const test = (name: string, text: string): Share => {
    if (name === "host") {
      const named = canonicalHost(text);
      if (named === host) return "all";
      // Only some releases of Traefik know wildcards.
      return named.startsWith("*") && host.endsWith(named.slice(1)) ? "some" : "none";
    }
    if (name === "hostregexp" && isEveryHost(text)) return "all";
    const isPath = name === "path" || name === "pathprefix";
    return isPath && isPlainPath(text) ? testPath(name, text) : "some";
  };
  return evaluate(rule, ({ name, values }) =>
    name === "" ? "some" : largest(values.map(({ text }) => test(name, text))),
  );
}

/** Whether a pattern of HostRegexp stands for every name, in the syntax of Traefik 3 or 2. */
export function isEveryHost(pattern: string): boolean {
  return /^\^?(?:\.[*+]|\{\w+:\.[*+]\})\$?$/.test(pattern);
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

function canonicalHost(name: string): string {
  return name.toLowerCase().replace(/\.$/, "");
}

function is(isMatch: boolean): Share {
  return isMatch ? "all" : "none";
}

function largest(shares: readonly Share[]): Share {
  return (["all", "some"] as const).find((share) => shares.includes(share)) ?? "none";
}
