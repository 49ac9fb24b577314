import type { RevisionJson, RevisionSourceJson } from "@waggle/client";
import { AUTHOR_COLUMNS_MAX, TABLE_COLUMNS } from "../limits.ts";
import { ago, clip, renderLines, renderTable, useCliTerms, widthOf } from "./output.ts";

/** As `git describe --dirty` writes it. A question mark: it is not known whether the tree was clean. */
function commitText({ Commit: commit, Clean: isClean }: RevisionSourceJson = {}): string {
  if (commit === undefined) return "";
  return commit.slice(0, 7) + (isClean === undefined ? "?" : isClean ? "" : "-dirty");
}

/** Such as `revision 3, 1a2b3c4 "Add coupons"`. */
export function sourceText(name: string, source: RevisionSourceJson | undefined): string {
  const message = source?.Message === undefined ? "" : `"${source.Message}"`;
  const text = `${commitText(source)} ${message}`.trim();
  return text === "" ? name : `${name}, ${text}`;
}

export function stateOf({ State: state, RollbackTo: restored }: RevisionJson): string {
  return restored === undefined ? state : `${state} (rollback to ${restored})`;
}

/** A table of the revisions, and below it a line for each failure. The messages get the width that is left. */
export function renderHistory(revisions: readonly RevisionJson[]): string {
  const head = ["REVISION", "CREATED", "AUTHOR", "STATE", "COMMIT", "MESSAGE"];
  const cellsOf = (revision: RevisionJson): string[] => [
    String(revision.Number),
    ago(revision.CreatedAt),
    clip(revision.Author, AUTHOR_COLUMNS_MAX),
    stateOf(revision),
    commitText(revision.Source),
  ];
  const [heading = ""] = renderTable(head, revisions.map(cellsOf)).split("\n");
  const room = TABLE_COLUMNS - heading.indexOf("MESSAGE");
  const rows = revisions.map((each) => [...cellsOf(each), clip(each.Source?.Message ?? "", room)]);
  const failures = revisions.flatMap(({ Number: number, Failure: failure }) =>
    failure === undefined
      ? []
      : wrap(`Revision ${number} failed at ${failure.Service}: ${useCliTerms(failure.Message)}`),
  );
  return renderTable(head, rows) + (failures.length === 0 ? "" : `\n${renderLines(failures)}`);
}

/** Breaks a text at spaces, and indents the further lines. */
function wrap(text: string): string[] {
  const [first = "", ...words] = text.split(" ");
  const lines: string[] = [];
  let line = first;
  for (const word of words) {
    const fits = widthOf(`${line} ${word}`) <= TABLE_COLUMNS;
    if (!fits) lines.push(line);
    line = `${fits ? line : " "} ${word}`;
  }
  return [...lines, line];
}
