// Finds the rules that Traefik cannot read. It logs an error, and ignores their routers.
import type { Proxy } from "./proxy.ts";
import { isEveryHost, type Matcher, matchersOf, type Rule } from "./rule.ts";
import { note, type Remark, type Setting, type Settings, todo } from "./settings.ts";

/** The major version of Traefik whose rules a router has. */
type Syntax = "2" | "3";

const SHARED = ["Host", "HostRegexp", "Path", "PathPrefix", "Method", "Query", "ClientIP"];
const MATCHERS: Readonly<Record<Syntax, readonly string[]>> = {
  2: [...SHARED, "HostHeader", "Headers", "HeadersRegexp"],
  3: [...SHARED, "PathRegexp", "Header", "HeaderRegexp", "QueryRegexp"],
};

/** Returns the syntax of a router's rule, or `undefined` if the project does not say. */
export function syntaxOf(router: Settings, proxy: Proxy | undefined): Syntax | undefined {
  const named = router.get("rulesyntax") ?? proxy?.settings.get("core.defaultrulesyntax");
  const [, version] =
    /^v(\d)$/.exec(named?.value ?? "") ?? /traefik:v?(\d)\b/.exec(proxy?.service.image ?? "") ?? [];
  return version === "2" || version === "3" ? version : undefined;
}

/** Returns a remark with the cause and the fix, if Traefik cannot read the rule. */
export function checkRule(
  label: Setting,
  rule: Rule,
  syntax: Syntax | undefined,
  remarks: Remark[],
): Remark | undefined {
  const problemIn = (version: Syntax): string | undefined =>
    problemOfText(label.value) ??
    matchersOf(rule).flatMap((matcher) => problemOf(matcher, version) ?? [])[0];
  const problem = problemIn(syntax ?? "3");
  if (problem === undefined) return undefined;
  if (syntax === undefined && problemIn("2") === undefined) {
    remarks.push(note(label, "translated for Traefik 2. Traefik 3 would ignore this rule"));
    return undefined;
  }
  return todo(label, `the rule cannot be read, so its router gets no route: ${problem}`);
}

function problemOfText(text: string): string | undefined {
  if (/^\s*\\?["']/.test(text)) {
    return "its quotes are part of the value, which Traefik rejects too. Remove them, or put them around the whole label";
  }
  // Traefik parses a rule as Go, where such a line is a whole statement.
  return /[)`"][^\S\n]*\n\s*\S/.test(text)
    ? "a line may end only after an operator or a comma. Join the lines"
    : undefined;
}

function problemOf(
  { name, writtenName, syntaxError, values }: Matcher,
  syntax: Syntax,
): string | undefined {
  if (syntaxError !== undefined) return syntaxError;
  const known = MATCHERS[syntax].find((each) => each.toLowerCase() === writtenName.toLowerCase());
  if (known === undefined) {
    return `Traefik ${syntax} has no matcher ${writtenName}. Use one of ${MATCHERS[syntax].join(", ")}`;
  }
  const [lower, upper] = [known.toLowerCase(), known.toUpperCase()];
  if (![known, lower, upper, upper.slice(0, 1) + lower.slice(1)].includes(writtenName)) {
    return `write ${known} for ${writtenName}`;
  }
  const texts = values.map(({ text }) => text);
  if (texts.includes("")) return `${known} has an empty value. Fill it in`;
  if (/^path(?:prefix)?$/.test(name) && !texts.every((text) => text.startsWith("/"))) {
    return `start the value of ${known} with a slash`;
  }
  const every = name === "hostregexp" ? texts.find(isEveryHost) : undefined;
  if (every !== undefined && every.includes("{") !== (syntax === "2")) {
    return `${every} matches no host in Traefik ${syntax}. Write ${syntax === "2" ? "{any:.+}" : ".+"}`;
  }
  if (syntax === "2") {
    const hasWildcard = name === "host" && texts.some((text) => text.startsWith("*"));
    return hasWildcard ? "Traefik 2 has no wildcards in Host. Name each host" : undefined;
  }
  if (name.startsWith("header")) {
    return texts.length === 2 ? undefined : `give ${known} a name and a value`;
  }
  return texts.length > (name.startsWith("query") ? 2 : 1)
    ? `Traefik 3 takes no list in ${known}. Write (${known}(…) || ${known}(…))`
    : undefined;
}
