// The patterns of `.dockerignore`, as BuildKit applies them.
import { readFile } from "node:fs/promises";
import { posix } from "node:path";
import { codeOf } from "@waggle/client/internal";

/** One line of the file. */
export interface IgnoreRule {
  /** Whether the line begins with `!`. */
  readonly isException: boolean;
  readonly expression: RegExp;
  /** The text before the first wildcard. */
  readonly prefix: string;
}

/** The result of the rules for one path. */
export interface IgnoreMatch {
  readonly isIgnored: boolean;
  /** The rules that apply to everything below the path. */
  readonly inherited: readonly IgnoreRule[];
}

/** Text without wildcards, and the `**` around it. */
const PLAIN = /^(\*\*\/?)?([^*?[\]\\]+)(\*\*)?$/;
/** `**`, an escape, a class, a count, or one character. */
const TOKEN = /\*\*\/?|\\.|\[(?:\\.|[^\]\\])*\]|\{\d+(?:,\d*)?\}|./gsu;
/** An unfinished escape or class, an empty class, or a class with a name or a wildcard. */
const INVALID_TOKEN = /^[[\\]$|^\[\^?\]|^\[.*(?:\[:|(?<!\\)[*?])/;
const ANY_FOLDERS = "(?:.*/)?";

/**
 * Docker passes an escaped letter to Go's regular expressions. JavaScript spells these differently.
 */
const GO_ESCAPES: Readonly<Record<string, string>> = { a: "\x07", A: "^", z: "$" };

/** The rules of the first of these files that exists. @throws Error if a pattern is invalid. */
export async function readIgnoreFile(
  ...paths: readonly (string | undefined)[]
): Promise<IgnoreRule[]> {
  for (const path of paths.filter((each) => each !== undefined)) {
    try {
      return parseIgnoreFile(await readFile(path, "utf8"), path);
    } catch (error) {
      if (codeOf(error) !== "ENOENT") throw error;
    }
  }
  return [];
}

/**
 * The last matching rule wins. As in BuildKit, a folder passes on only the rules that changed its
 * result.
 * @param parent - The result for the folder that contains `name`.
 */
export function matchRules(
  rules: readonly IgnoreRule[],
  name: string,
  parent?: IgnoreMatch,
): IgnoreMatch {
  const inherited: IgnoreRule[] = [];
  let isIgnored = false;
  for (const rule of rules) {
    const changesResult = rule.isException === isIgnored;
    if (parent?.inherited.includes(rule) || (changesResult && rule.expression.test(name))) {
      inherited.push(rule);
      isIgnored = !rule.isException;
    }
  }
  return { isIgnored, inherited };
}

/** The line that matches exactly this path. */
export function lineFor(name: string): string {
  return name.replace(/[*?[\]\\|^{]|^[!#]/g, "\\$&");
}

/** Whether an exception names this very path, without a wildcard. */
export function hasException(rules: readonly IgnoreRule[], name: string): boolean {
  const { source } = ruleOf(lineFor(name)).expression;
  return rules.some(({ isException, expression }) => isException && expression.source === source);
}

/** Whether an exception could bring back something inside an ignored folder. */
export function mayHaveException(rules: readonly IgnoreRule[], folder: string): boolean {
  return rules.some(
    ({ isException, prefix }) =>
      isException && (prefix.startsWith(`${folder}/`) || folder.startsWith(prefix)),
  );
}

/**
 * Whether one of the patterns, such as the sources of a `COPY`, matches a file or one of its
 * folders. An invalid pattern matches everything.
 */
export function isCoveredBy(patterns: readonly string[], name: string): boolean {
  const paths = name.split("/").map((_, at, parts) => parts.slice(0, at + 1).join("/"));
  try {
    const rules = patterns.map((pattern) => ruleOf(`/${pattern}`));
    return rules.some(({ expression }) => ["", ...paths].some((path) => expression.test(path)));
  } catch {
    return true;
  }
}

function parseIgnoreFile(text: string, path: string): IgnoreRule[] {
  const lines = text.replace(/^\uFEFF/, "").split("\n");
  return lines.flatMap((line, index) => {
    if (line.startsWith("#") || line.trim() === "") return [];
    try {
      return ruleOf(line.trim());
    } catch (cause) {
      const advice = "Separate folders with /, and put only characters and ranges between [ and ]";
      throw new Error(`${path}:${index + 1}: the pattern is invalid. ${advice}`, { cause });
    }
  });
}

function ruleOf(line: string): IgnoreRule {
  const pattern = posix.normalize(line.replace(/^!\s*/, "")).replace(/^\/|\/$/g, "");
  return {
    isException: line.startsWith("!"),
    expression: new RegExp(`^${expressionOf(pattern)}$`, "su"),
    prefix: pattern.includes("|") ? "" : pattern.replace(/[*?[\\^{].*/s, ""),
  };
}

function expressionOf(pattern: string): string {
  // Before plain text, `**` also matches a part of a name: `**.env` matches `prod.env`.
  const [, start = "", text = "", end = ""] = PLAIN.exec(pattern) ?? [];
  if (text !== "" && (start === "" || end === "")) {
    return `${start === "**" ? ".*" : start && ANY_FOLDERS}${literal(text)}${end && ".*"}`;
  }
  return pattern.replace(TOKEN, (token, at: number) => {
    if (token.startsWith("**")) return at + token.length === pattern.length ? ".*" : ANY_FOLDERS;
    if (token === "*") return "[^/]*";
    if (token === "?") return "[^/]";
    if (INVALID_TOKEN.test(token)) throw new SyntaxError(token);
    // Docker does not escape `|`, `^` and `{2}`, so they act as in a regular expression.
    return token.length > 1 || "|^".includes(token) ? withEscapes(token) : literal(token);
  });
}

function withEscapes(token: string): string {
  return token.replace(/\\(.)/gsu, (escape, character: string) =>
    /[a-z\d]/i.test(character) ? (GO_ESCAPES[character] ?? escape) : literal(character),
  );
}

function literal(text: string): string {
  return text.replace(/\W/gu, (character) => `\\u{${character.codePointAt(0)?.toString(16)}}`);
}
