import { strings } from "./lists.ts";
import { invalid, nullable, replaceOnMerge, type Shape } from "./shape.ts";

/**
 * One part of a word: an escape, a text in quotes, `$(…)` or backticks, or another character that
 * has no meaning.
 */
const PART =
  /\\(.)|'([^']*)'|"((?:[^"\\]|\\.)*)"|\$\((?:[^()\\]|\\.)*\)|`(?:[^`\\]|\\.)*`|[^ \t\r\n\\'"`();&|<>]/sy;

/**
 * Splits a command into words, as Compose does. No shell is involved: nothing is expanded, and the
 * words end at an operator such as `&&`, which is where `rest` starts. Returns undefined if a quote
 * or parenthesis is unbalanced.
 */
export function splitCommand(text: string): { words: string[]; rest: string } | undefined {
  const words: string[] = [];
  let word: string | undefined;
  let index = 0;
  while (index < text.length && !";&|<>".includes(text.charAt(index))) {
    if (" \t\r\n".includes(text.charAt(index))) {
      if (word !== undefined) words.push(word);
      word = undefined;
      index += 1;
      continue;
    }
    PART.lastIndex = index;
    const [part, escaped, single, double] = PART.exec(text) ?? [];
    if (part === undefined) return undefined;
    word =
      (word ?? "") +
      (single ?? unescape(double ?? (escaped === undefined ? undefined : part)) ?? part);
    index += part.length;
  }
  // The number in `2>` belongs to the operator.
  if (word !== undefined && !(text[index] === ">" && /^\d+$/.test(word))) words.push(word);
  return { words, rest: text.slice(index) };
}

function unescape(text: string | undefined): string | undefined {
  return text?.replace(/\\(.)/gs, (_all, letter: string) =>
    letter === "n" ? "\n" : letter === "t" ? "\t" : letter,
  );
}

const words: Shape<string[]> = {
  read(node, at) {
    if (node.kind !== "string") return strings.read(node, at);
    const split = splitCommand(node.text);
    if (split === undefined) {
      throw invalid(
        node,
        at,
        "cannot be split into words: a quote is not closed, a parenthesis is outside of quotes, or it ends with a backslash.",
      );
    }
    if (split.rest !== "") {
      const message = `${at.path} gets no shell, so all from "${split.rest.charAt(0)}" on is dropped. To keep it, write sh -c '…'.`;
      at.reading.noticeDropped(message, node.place, at.path);
    }
    return split.words;
  },
};

/** A list of words, or a string that is split into them. */
export const command: Shape = replaceOnMerge(nullable(words, null));
