// Recognizes the uses of `redirectRegex` that routes can replace, or can safely do without.
import type { Settings } from "./settings.ts";

const SAMPLE_PATHS = ["/", "/a/B.c?d=e"];

/** One top-level part of a pattern: a group with at most one level inside, or a character. */
const PART =
  /\((?:[^()\\]|\\.|\((?:[^()\\]|\\.)*\))*\)[?*+]?|\[(?:[^\]\\]|\\.)*\][?*+]?|\\?.[?*+]?/gs;
const ROOT_ONLY = /^\^?https?\??:\/\/(?:[\w.:-]|\[\^\/\][+*])+(?:\/\??)?\$$/;

/**
 * Returns the host name to which the middleware sends the requests for `origin`, with their path.
 * Returns `undefined` if it sends none, or does something else.
 */
export function redirectTarget(options: Settings, origin: string): string | undefined {
  const targets = samplesOf(options, origin).map((path) => {
    const [, host, rest] =
      /^https?:\/\/([\w.-]+)(.*)/.exec(rewrite(options, origin + path) ?? "") ?? [];
    return rest === path ? host : undefined;
  });
  return new Set(targets).size === 1 ? targets[0] : undefined;
}

/** Whether the middleware sends the requests for `origin` to an address with the same scheme. */
export function keepsScheme(options: Settings, origin: string): boolean {
  return rewrite(options, `${origin}/`)?.split(":")[0] === origin.split(":")[0];
}

/** Whether the middleware redirects the root of `origin` or another sample. */
export function isRedirected(options: Settings, origin: string): boolean {
  return samplesOf(options, origin).some((path) => rewrite(options, origin + path) !== undefined);
}

/**
 * Whether the form of the pattern shows that the middleware keeps no page from clients. That is so
 * if it only adds a final slash, matches only the addresses for discovery of RFC 8615, or matches
 * only the front page without a query, which any client gets by adding one.
 */
export function protectsNothing(options: Settings): boolean {
  const pattern = options.get("regex")?.value ?? "";
  const parts = partsOf(pattern);
  return (
    matchesOnlyWellKnown(pattern) ||
    ROOT_ONLY.test(parts.join("").replace(/\((?:\?:)?|\)(?![?*+])/g, "")) ||
    addsSlash(parts, options.get("replacement")?.value ?? "")
  );
}

/** Whether each match of the pattern contains `/.well-known`. */
export function matchesOnlyWellKnown(pattern: string): boolean {
  return requiredText(partsOf(pattern)).includes("/.well-known");
}

/** The parts of a pattern. None if it has alternatives at the top, or is nested too deeply. */
function partsOf(pattern: string): string[] {
  const parts = pattern.replace(/\\([./:-])/g, "$1").match(PART) ?? [];
  return parts.some((part) => /^[|()]/.test(part) && !/^\(.*\)/s.test(part)) ? [] : parts;
}

/** The text that each match has, with a space for all that is optional or has alternatives. */
function requiredText(parts: readonly string[]): string {
  if (parts.includes("|")) return " ";
  return parts
    .map((part) => {
      const group = /^\((?:\?:)?(.*)\)$/s.exec(part)?.[1];
      if (group !== undefined) return requiredText(group.match(PART) ?? []);
      return part.length === 1 ? part : " ";
    })
    .join("");
}

/**
 * Whether the replacement repeats each part of the pattern, or just its path, and ends with one
 * more slash.
 */
function addsSlash(parts: readonly string[], replacement: string): boolean {
  let group = 0;
  const repeated = parts.map((part) => {
    const number = group + 1;
    group += part.match(/(?<!\\)\((?!\?)/g)?.length ?? 0;
    return /^\((?!\?).*\)$/s.test(part) ? `\${${number}}` : part;
  });
  const plain = (url: string): string => url.replace(/^\^?(?:https?\??:)?/, "");
  const expected = `${plain(repeated.slice(0, -1).join("")).replace(/\/\?$/, "")}/`;
  const path = expected.replace(/^\/\/(?:\[\^\/\]|[^/])+/, "");
  const actual = plain(replacement.replace(/\$(\d+)\b/g, "$${$1}"));
  return parts.at(-1) === "$" && (actual === expected || actual === path);
}

/** Some paths, with those that the pattern may treat apart because it names them. */
function samplesOf(options: Settings, origin: string): string[] {
  const pattern = (options.get("regex")?.value ?? "").replaceAll("\\", "");
  const named = [...pattern.matchAll(/(?<![:/])\/[\w./-]+|[\w-]{2,}/g)]
    .filter(([text]) => !origin.includes(text))
    .flatMap(([text]) => [text, `${text}/x`, `x.${text}`].map((path) => path.replace(/^\/?/, "/")));
  return [...SAMPLE_PATHS, ...named];
}

/** Returns the address to which Traefik redirects, or an empty one if that cannot be told. */
function rewrite(options: Settings, url: string): string | undefined {
  const [, ignoresCase, source = ""] =
    /^(\(\?i\))?(.*)/s.exec(options.get("regex")?.value ?? "") ?? [];
  let pattern: RegExp;
  try {
    pattern = new RegExp(source.replaceAll("(?P<", "(?<"), ignoresCase ? "gi" : "g");
  } catch (error) {
    // Go has syntax that JavaScript lacks.
    if (error instanceof SyntaxError) return "";
    throw error;
  }
  let [result, done] = ["", 0];
  for (const match of url.matchAll(pattern)) {
    // Go skips an empty match right after another, and reads `$1x` as the group `1x`.
    if (match[0] === "" && match.index === done && done > 0) continue;
    const replaced = (options.get("replacement")?.value ?? "").replace(
      /\$(?:\{(\w+)\}|(\w+))/g,
      (_all, braced: string | undefined, name: string = braced ?? "") =>
        match[Number(name)] ?? match.groups?.[name] ?? "",
    );
    result += url.slice(done, match.index) + replaced;
    done = match.index + match[0].length;
  }
  result += url.slice(done);
  return result === url ? undefined : result;
}
