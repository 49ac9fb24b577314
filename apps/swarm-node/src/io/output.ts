import { Option } from "commander";
import type { CliIo } from "./cli-io.ts";
import { useCliTerms } from "./cli-terms.ts";
import stringWidth from "string-width";

export type Format = "table" | "json";

export interface FormatOptions {
  readonly format: Format;
}

/** The option `--format` of all commands that print data. `createProgram` adds `--json` to each of them. */
export function formatOption(usage = "--format <format>"): Option {
  return new Option(usage, "output format").choices(["table", "json"]).default("table");
}

export function jsonOption(): Option {
  return new Option("--json", "short for --format json").implies({ format: "json" });
}

/** Prints data as text or as JSON. */
export function print<T>(
  data: T,
  render: (data: T) => string,
  { format }: FormatOptions,
  io: Pick<CliIo, "out">,
): void {
  io.out(format === "json" ? renderJson(data) : render(data));
}

/** Prints the id of a new object. */
export function printCreated(
  { ID, Warnings = [] }: { readonly ID: string; readonly Warnings?: readonly string[] },
  options: FormatOptions,
  io: CliIo,
): void {
  printWarnings(Warnings, io);
  print({ ID, Warnings }, () => `${ID}\n`, options, io);
}

export function printWarnings(warnings: readonly string[], io: CliIo): void {
  for (const warning of warnings) io.err(`${useCliTerms(warning)}\n`);
}

/** Replaces control characters with spaces. Texts from other nodes must not add lines or control the terminal. */
export function oneLine(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, " ");
}

/** Renders each text as one line. */
export function renderLines(lines: Iterable<string>): string {
  return Array.from(lines, (line) => `${oneLine(line)}\n`).join("");
}

const COLUMN_GAP = 2;

/** Renders a table without borders. Each row is one line: line breaks and other control characters become spaces. */
export function renderTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [head, ...rows].map((row) => row.map(oneLine));
  const widths = head.map((_, column) =>
    lines.reduce((widest, line) => Math.max(widest, widthOf(line[column] ?? "")), 0),
  );
  const pad = (text: string, column: number): string =>
    text + " ".repeat((widths[column] ?? 0) - widthOf(text) + COLUMN_GAP);
  return lines.map((line) => `${line.map(pad).join("").trimEnd()}\n`).join("");
}

/** The columns that a text takes in a terminal. The library is slow at first, and ASCII does not need it. */
function widthOf(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : stringWidth(text);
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
export function collect(value: string, previous: readonly string[]): readonly string[] {
  return [...previous, value];
}

/** `12 kB`, `41.5 MB`, `1.2 GB` */
export function sizeText(bytes: number): string {
  if (bytes < 1e6) return `${Math.ceil(bytes / 1e3)} kB`;
  return bytes < 1e9 ? `${(bytes / 1e6).toFixed(1)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}
