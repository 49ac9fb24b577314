import {
  Composer,
  type CST,
  isMap,
  isScalar,
  isSeq,
  Lexer,
  LineCounter,
  type ParsedNode,
  Parser,
  type YAMLError,
} from "yaml";
import { ComposeError, type SourceLocation } from "../errors.ts";
import { REPARSED_CHARACTERS_MAX } from "../limits.ts";
import { checkDepth, type LoadContext } from "../load-context.ts";
import type { Mapping, Node } from "../tree.ts";
import { indentCutValue } from "./indent.ts";
import { toTrees } from "./to-tree.ts";

/**
 * All values stay strings here. Keys are compared later, because the library takes quadratic time
 * for it.
 */
const OPTIONS = { schema: "failsafe", uniqueKeys: false, resolveKnownTags: false } as const;

/**
 * Forbidden control characters. Unlike YAML, Compose accepts codes from 127 up, which occur in
 * double-encoded text.
 */
const CONTROL_CHARACTER = /[\0-\x08\v\f\x0e-\x1f]/;

/** The error message for a non-ASCII space, which YAML treats as part of the key. */
export const SPECIAL_SPACE =
  "this line has a special space, as copied from a web page. Use plain spaces.";

/** Parses the documents of a file. Compose merges them like several files. */
export function parseYaml(original: string, file: string, reading: LoadContext): Mapping[] {
  let text = original;
  for (let parsed = 0; ; parsed += text.length) {
    const { tokens, placeAt } = tokenize(text, file, reading);
    const documents = [...new Composer(OPTIONS).compose(tokens)];
    const error = documents
      .flatMap(({ errors, warnings }) => [
        ...warnings.filter(({ code }) => code === "BAD_ALIAS"),
        ...errors,
      ])
      .find((each) => !isAdjacentComment(each, text));
    if (error === undefined) {
      dropAddedBreak(documents.at(-1)?.contents, text);
      return toTrees(documents, placeAt, reading).map(asMapping);
    }
    const repaired =
      parsed < REPARSED_CHARACTERS_MAX
        ? (endAlias(error, text) ??
          dropEscape(error, text) ??
          quoteDash(error, text) ??
          indentCutValue(text, tokens))
        : undefined;
    if (repaired === undefined) {
      throw new ComposeError("syntax", explain(error, text), placeAt(error.pos[0]));
    }
    text = repaired;
  }
}

function tokenize(
  text: string,
  file: string,
  reading: LoadContext,
): { tokens: CST.Token[]; placeAt: (offset: number) => SourceLocation } {
  const lines = new LineCounter();
  lines.addNewLine(0);
  let place: SourceLocation = { file, line: 1 };
  const parser = new Parser((offset) => (place = { file, line: lines.addNewLine(offset) }));
  const tokens: CST.Token[] = [];
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) tokens.push(token);
    checkDepth(parser.stack.length, place);
    reading.count(1, place);
    // Only the first error is reported.
    if (tokens.at(-1)?.type === "error") break;
  }
  for (const token of parser.end()) tokens.push(token);
  const placeAt = (offset: number): SourceLocation => ({ file, line: lines.linePos(offset).line });
  const control = text.search(CONTROL_CHARACTER);
  if (control >= 0) {
    throw new ComposeError(
      "syntax",
      "this line has a control character. Remove it.",
      placeAt(control),
    );
  }
  return { tokens, placeAt };
}

/**
 * Removes the line break that the parser added. The library ends a block of text with a line break
 * even if the file ends without one. Compose does not.
 */
function dropAddedBreak(node: ParsedNode | null | undefined, text: string): void {
  if (isMap(node)) dropAddedBreak(node.items.at(-1)?.value, text);
  else if (isSeq(node)) dropAddedBreak(node.items.at(-1), text);
  else if (
    isScalar(node) &&
    node.type?.startsWith("BLOCK") === true &&
    node.range[1] >= text.length
  ) {
    if (text.slice(text.lastIndexOf("\n")).trim() !== "") {
      node.source = node.source.replace(/\n$/, "");
    }
  }
}

/** Compose accepts a comment right after a quote or bracket. */
function isAdjacentComment({ code, pos: [offset] }: YAMLError, text: string): boolean {
  return code === "MISSING_CHAR" && text[offset] === "#";
}

/** For Compose, the colon in `*a: b` ends a key. */
function endAlias({ code, pos: [offset] }: YAMLError, text: string): string | undefined {
  return code === "BAD_ALIAS" && text[offset] === ":"
    ? `${text.slice(0, offset)} ${text.slice(offset)}`
    : undefined;
}

/** Compose accepts `\'` in double quotes. */
function dropEscape({ code, pos: [offset] }: YAMLError, text: string): string | undefined {
  return code === "BAD_DQ_ESCAPE" && text.startsWith("\\'", offset)
    ? text.slice(0, offset) + text.slice(offset + 1)
    : undefined;
}

/** For Compose, the dash in `[wget, -O, -]` is a string. */
function quoteDash({ pos: [offset] }: YAMLError, text: string): string | undefined {
  return /^-[,\]}]/.test(text.slice(offset, offset + 2))
    ? `${text.slice(0, offset)}"-"${text.slice(offset + 1)}`
    : undefined;
}

function explain({ code, message, pos: [offset] }: YAMLError, text: string): string {
  const start = text.lastIndexOf("\n", offset) + 1;
  const [line = ""] = text.slice(start).split("\n", 1);
  if (code === "TAB_AS_INDENT" || /^ *\t/.test(line)) {
    return "this line is indented with a tab. YAML allows only spaces.";
  }
  if (/(?:^ *|:)[^\S \t]/.test(line)) return SPECIAL_SPACE;
  if (line.startsWith("```")) return "this line is a code fence of Markdown. Remove it.";
  // YAML reads `*` as the start of an alias.
  if (/(?:cron|schedule): +[*@]/.test(line)) return 'put the cron text in quotes: "*/5 * * * *".';
  if (code === "BLOCK_AS_IMPLICIT_KEY" || code === "MULTILINE_IMPLICIT_KEY") {
    return 'this is not valid YAML. Check the indentation and the ": " after each key, here and in the next line. Put a value that contains ": " in quotes.';
  }
  return `this is not valid YAML: ${message.replace(/\.$/, "")}.`;
}

function asMapping(root: Node): Mapping {
  if (root.kind === "mapping") return root;
  const message =
    root.kind === "null"
      ? "this document is empty. Remove its `---`."
      : "a Compose file must be a mapping with keys such as `services`.";
  throw new ComposeError("invalid", message, root.place);
}
