import type { RevisionJson, RevisionSourceJson } from "@waggle/client";
import { AUTHOR_COLUMNS_MAX, TABLE_COLUMNS } from "../limits.ts";
import { ago, clip, renderLines, useCliTerms } from "./output.ts";
import { isForTerminal, renderTable, type TableOptions, wrap } from "./table.ts";

/**
 * Formats a commit like `git describe --dirty`. A question mark means that it is unknown whether
 * the tree was clean.
 */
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

export function stateOf({
  State: state,
  RollbackTo: restored,
  RestoredData: data,
}: RevisionJson): string {
  if (restored === undefined) return state;
  return `${state} (rollback to ${restored}${data === undefined ? "" : ", with data"})`;
}

/** The table of `stack history`. */
export function renderHistory(
  revisions: readonly RevisionJson[],
  options: TableOptions = {},
): string {
  const render = isForTerminal(options) ? renderHistoryForTerminal : renderHistoryForScripts;
  return render(revisions, options);
}

/** One line for each revision. Scripts count the columns, so a new one belongs at the end. */
function renderHistoryForScripts(
  revisions: readonly RevisionJson[],
  options: TableOptions,
): string {
  const head = [
    "REVISION",
    "CREATED",
    "AUTHOR",
    "STATE",
    "FAILURE",
    "COMMIT",
    "MESSAGE",
    "KEPT IMAGES",
  ];
  const rows = revisions.map((revision) => [
    String(revision.Number),
    ago(revision.CreatedAt),
    revision.Author,
    stateOf(revision),
    failureText(revision),
    commitText(revision.Source),
    revision.Source?.Message ?? "",
    keptImageTexts(revision).join("; "),
  ]);
  const hasKeptImages = revisions.some(({ KeptImages }) => KeptImages !== undefined);
  const shown = (cells: string[]): string[] => (hasKeptImages ? cells : cells.slice(0, -1));
  return renderTable(shown(head), rows.map(shown), options);
}

function keptImageTexts({ KeptImages: kept = [] }: RevisionJson): string[] {
  return kept.map(({ Service, Message }) => `${Service} ${Message}`);
}

function failureText({ Failure: failure }: RevisionJson): string {
  return failure === undefined ? "" : `${failure.Service}: ${failure.Message}`;
}

/**
 * A table of the revisions, and below it a line for each failure and each kept image. The messages
 * get the width that is left.
 */
function renderHistoryForTerminal(
  revisions: readonly RevisionJson[],
  options: TableOptions,
): string {
  const isWhole = options.trunc === false;
  const head = ["REVISION", "CREATED", "AUTHOR", "STATE", "COMMIT", "MESSAGE"];
  const cellsOf = (revision: RevisionJson): string[] => [
    String(revision.Number),
    ago(revision.CreatedAt),
    clip(revision.Author, isWhole ? Infinity : AUTHOR_COLUMNS_MAX),
    stateOf(revision),
    commitText(revision.Source),
  ];
  const [heading = ""] = renderTable(head, revisions.map(cellsOf), options).split("\n");
  const availableWidth = isWhole ? Infinity : TABLE_COLUMNS - heading.indexOf("MESSAGE");
  const rows = revisions.map((each) => [
    ...cellsOf(each),
    clip(each.Source?.Message ?? "", availableWidth),
  ]);
  const notes = revisions
    .flatMap(notesOf)
    .flatMap((note) =>
      wrap(note, TABLE_COLUMNS - 2).map((line, at) => (at === 0 ? line : `  ${line}`)),
    );
  return renderTable(head, rows, options) + (notes.length === 0 ? "" : `\n${renderLines(notes)}`);
}

function notesOf(revision: RevisionJson): string[] {
  const { Number: number, Failure: failure } = revision;
  const notes = keptImageTexts(revision).map((text) => `In revision ${number}, ${text}`);
  if (failure !== undefined) {
    notes.push(`Revision ${number} failed at ${failure.Service}: ${useCliTerms(failure.Message)}`);
  }
  return notes;
}
