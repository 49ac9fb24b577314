// Indents multi-line values for the parser. YAML wants the continuation lines of a value in quotes
// or brackets indented deeper than its key. Compose does not, and people's files rely on that.
// Blanks at the start of such lines mean nothing, so adding some changes neither the value nor any
// line number.
import { CST } from "yaml";

/** A text in quotes that is followed by what may follow a value. */
const QUOTED = /(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')(?=[ \t]*(?:[\n#:,\]}]|$))/sy;

/**
 * Indents the continuation lines of the first value that the parser cut off. Returns the new text,
 * or undefined if there is no such value.
 */
export function indentCutValue(text: string, tokens: readonly CST.Token[]): string | undefined {
  for (const token of tokens) {
    const cut = token.type === "document" ? findCut(token) : undefined;
    const end = cut === undefined ? undefined : findEnd(text, cut.offset);
    if (cut === undefined || end === undefined) continue;
    const lines = text.slice(cut.offset, end).replaceAll("\n", `\n${" ".repeat(cut.indent + 2)}`);
    return lines.includes("\n") ? text.slice(0, cut.offset) + lines + text.slice(end) : undefined;
  }
  return undefined;
}

function findCut(document: CST.Document): CST.FlowCollection | CST.FlowScalar | undefined {
  let cut: CST.FlowCollection | CST.FlowScalar | undefined;
  CST.visit(document, ({ value }) => {
    if (value?.type === "flow-collection") {
      if (!value.end.some(({ source }) => source === "]" || source === "}")) cut = value;
    } else if (value?.type === "double-quoted-scalar" || value?.type === "single-quoted-scalar") {
      if (endOfQuoted(value.source, 0) === undefined) cut = value;
    }
    return cut === undefined ? undefined : CST.visit.BREAK;
  });
  return cut;
}

function findEnd(text: string, start: number): number | undefined {
  const marks = /[[\]{}]|(?<=[\s[{,:])["']|(?<=\s)#.*/g;
  marks.lastIndex = start;
  let depth = 0;
  for (let match = marks.exec(text); match !== null; match = marks.exec(text)) {
    const [mark] = match;
    if (mark === "[" || mark === "{") depth += 1;
    else if (mark === "]" || mark === "}") depth -= 1;
    else if (!mark.startsWith("#")) marks.lastIndex = endOfQuoted(text, match.index) ?? Infinity;
    if (marks.lastIndex > text.length) break;
    if (depth === 0) return marks.lastIndex;
  }
  return undefined;
}

function endOfQuoted(text: string, start: number): number | undefined {
  QUOTED.lastIndex = start;
  return QUOTED.test(text) ? QUOTED.lastIndex : undefined;
}
