import { hasReason, messageOf } from "@waggle/client/internal";
import { shortenImages } from "@waggle/client/internal/images";
import { Option } from "commander";
import stringWidth from "string-width";

/** The option `--format` of all commands that print data. */
export function formatOption(usage = "--format <format>"): Option {
  return new Option(usage, "output format").choices(["table", "json"]).default("table");
}

export function jsonOption(): Option {
  return new Option("--json", "short for `--format json`").implies({ format: "json" });
}

/**
 * Prepares a text from other nodes for the terminal. Control characters become spaces, so that it
 * cannot add lines or control the terminal. The names of images are shortened.
 */
export function oneLine(text: string): string {
  return withoutControlCharacters(shortenImages(text));
}

export function withoutControlCharacters(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, " ");
}

/** Renders each text as one line. */
export function renderLines(lines: Iterable<string>): string {
  return Array.from(lines, (line) => `${oneLine(line)}\n`).join("");
}

/**
 * The columns that a text takes in a terminal. The library is slow at first, and ASCII does not
 * need it.
 */
export function widthOf(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : stringWidth(text);
}

/** Puts a text on one line of at most this width. A cut text ends with `…`. */
export function clip(text: string, columns: number): string {
  const line = oneLine(text);
  if (widthOf(line) <= columns) return line;
  let start = "";
  for (const character of line) {
    if (widthOf(start + character) >= columns) break;
    start += character;
  }
  return `${start}…`;
}

export function renderJson(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

/** Shortens an id for tables. */
export function shortId(id: string): string {
  return id.slice(0, 12);
}

/** Formats a number with its noun: `1 node`, `2 nodes`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** Orders objects by name, with `web2` before `web10`. */
export function byName(a: { readonly Name: string }, b: { readonly Name: string }): number {
  return a.Name.localeCompare(b.Name, "en", { numeric: true });
}

/** Formats a time of the API as `3 minutes ago`. */
export function ago(time: string): string {
  return `${formatAge(Date.now() - Date.parse(time))} ago`;
}

/** Formats an age for tables, such as `3 minutes`. */
export function formatAge(ageMs: number): string {
  const seconds = Math.max(0, Math.floor(ageMs / 1000));
  for (const [unit, size] of [
    ["day", 86_400],
    ["hour", 3_600],
    ["minute", 60],
  ] as const) {
    const count = Math.floor(seconds / size);
    if (count >= 1) return counted(count, unit);
  }
  return counted(seconds, "second");
}

/** Collects the values of a repeatable option. */
export function collect(value: string, previous: readonly string[] = []): readonly string[] {
  return [...previous, value];
}

export { sizeText } from "@waggle/client/internal/images";

/**
 * Maps docker commands in the node's messages to their `swarm-node` equivalents. The first match
 * wins.
 */
const COMMANDS: readonly (readonly [RegExp, string])[] = [
  [/\bdocker swarm ca --rotate\b/g, "ca rotate"],
  [/\bdocker swarm update --autolock=true\b/g, "autolock on"],
  [/\bdocker swarm (init|join|leave|unlock)\b/g, "$1"],
  [/\bdocker node demote\b/g, "node update --role worker"],
  [/\bdocker node promote\b/g, "node update --role manager"],
  [/\bdocker (node|service|secret|config|network (?:create|ls|inspect|rm)|info|exec)\b/g, "$1"],
];

/**
 * Rewrites a node's message for this CLI: replaces docker commands with those of `swarm-node`,
 * removes gRPC codes, and shortens image names. Nodes name docker commands because docker clients
 * show the same messages.
 */
export function useCliTerms(message: string): string {
  return COMMANDS.reduce(
    (text, [docker, own]) => text.replaceAll(docker, `swarm-node ${own}`),
    shortenImages(message).replaceAll(/rpc error: code = \w+ desc = /g, ""),
  );
}

/** The message of an error in the terms of the command line. */
export function describeError(error: unknown): string {
  if (hasReason(error, "unknown-route")) {
    return "this node has an earlier release, which lacks this command. Update it, or use another node.";
  }
  return useCliTerms(messageOf(error));
}
