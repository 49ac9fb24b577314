import { withoutImageHost } from "@waggle/client/internal/images";
import { TABLE_COLUMNS } from "../limits.ts";
import { clip, oneLine, widthOf, withoutControlCharacters } from "./output.ts";

type Row = readonly string[];

export interface TableOptions {
  /** `false` after `--no-trunc`: each row is one line with whole values. */
  readonly trunc?: boolean;
  /** Default: whether standard output is a terminal. */
  readonly isTerminal?: boolean;
}

const GAP = 2;
const INDENT = "    ";
/** The minimum width of a truncated column. */
const WIDTH_MIN = 14;
/** A last column up to this width always stays in its row. */
const SHORT_WIDTH_MAX = 24;
/** The minimum width for wrapping the last cell in place. With less, it starts below its row. */
const WRAP_WIDTH_MIN = 30;

/** The columns that are cut first. Users seldom copy their values into commands. */
const DETAILS = ["IMAGE", "NODE", "PORTS", "SERVICES", "OTHER COPIES", "STACKS", "ISSUER", "TO"];

/**
 * Whether a person reads the table. Otherwise a script may read it, and relies on whole values and
 * on the order of the columns.
 */
export function isForTerminal({ isTerminal = process.stdout.isTTY }: TableOptions = {}): boolean {
  return isTerminal;
}

/**
 * Renders a table without borders. In a pipe or a file, each row is one line with whole values.
 *
 * In a terminal, the table fits 120 columns, or the terminal if that is wider. Wide cells are cut,
 * except ids. A last cell, which is often a message, is never cut: if it does not fit, it continues
 * below its row.
 */
export function renderTable(head: Row, rows: readonly Row[], options: TableOptions = {}): string {
  const cellOf = cellRendererFor(options);
  const lines = [head, ...rows].map((row) => row.map((text, column) => cellOf(text, head[column])));
  const wanted = head.map((_, column) =>
    lines.reduce((widest, line) => Math.max(widest, widthOf(line[column] ?? "")), 0),
  );
  const mustFit = isForTerminal(options) && options.trunc !== false;
  const columns = mustFit ? Math.max(TABLE_COLUMNS, process.stdout.columns || 0) : Infinity;
  const widths = fit(head, wanted, columns);
  return lines
    .flatMap((line) => {
      const start = widths
        .map((width, column) => {
          const text = cut(line[column] ?? "", width, head[column] === "IMAGE");
          return text + " ".repeat(width - widthOf(text) + GAP);
        })
        .join("");
      return withLastCell(start, line[widths.length] ?? "", columns);
    })
    .map((line) => `${line.trimEnd()}\n`)
    .join("");
}

function cellRendererFor(options: TableOptions): typeof shortCell {
  if (options.trunc === false) return (text) => withoutControlCharacters(withoutImageHost(text));
  return isForTerminal(options) ? shortCell : withoutControlCharacters;
}

function withLastCell(start: string, last: string, columns: number): string[] {
  const availableWidth = columns - widthOf(start);
  if (last === "" || widthOf(last) <= availableWidth) return [start + last];
  const parts = wrap(last, availableWidth);
  if (availableWidth >= WRAP_WIDTH_MIN && parts.every((part) => widthOf(part) <= availableWidth)) {
    return parts.map((part, at) => (at === 0 ? start : " ".repeat(widthOf(start))) + part);
  }
  return [start, ...wrap(last, columns - INDENT.length).map((part) => INDENT + part)];
}

/** As with docker, the tag of an image replaces its digest. */
function shortCell(text: string, heading: string | undefined): string {
  const line = oneLine(text);
  return heading === "IMAGE" ? line.replace(/(:[\w.-]+)@[\da-f]{12}$/, "$1") : line;
}

/** The widths of all columns but the last. */
function fit(head: Row, wanted: readonly number[], columns: number): number[] {
  const widths = wanted.slice(0, -1);
  const last = wanted.at(-1) ?? 0;
  const reserved = last <= SHORT_WIDTH_MAX ? last : widthOf(head.at(-1) ?? "");
  let excess = widths.reduce((sum, width) => sum + width + GAP, reserved) - columns;
  for (const mayBeCut of [DETAILS, head.filter((heading) => heading !== "ID")]) {
    for (; excess > 0; excess -= 1) {
      const open = widths.map((width, column) =>
        mayBeCut.includes(head[column] ?? "") ? width : 0,
      );
      const widest = Math.max(...open);
      if (widest <= WIDTH_MIN) break;
      widths[open.indexOf(widest)] = widest - 1;
    }
  }
  return widths;
}

/**
 * Truncates a cell. Names differ at both ends, so they lose their middle. Images differ at the end,
 * so they lose their start.
 */
function cut(text: string, width: number, keepsOnlyEnd: boolean): string {
  if (widthOf(text) <= width) return text;
  const start = clip(text, keepsOnlyEnd ? 1 : Math.ceil(width / 2));
  let end = "";
  for (const character of Array.from(text).reverse()) {
    if (widthOf(start + character + end) > width) break;
    end = character + end;
  }
  return start + end;
}

/** Breaks a text at spaces. A word that is wider than `columns` stays whole. */
export function wrap(text: string, columns: number): string[] {
  const [first = "", ...words] = text.split(" ");
  const lines: string[] = [];
  let line = first;
  for (const word of words) {
    const fits = widthOf(`${line} ${word}`) <= columns;
    if (!fits) lines.push(line);
    line = fits ? `${line} ${word}` : word;
  }
  return [...lines, line];
}
