import { shortenImages } from "@waggle/client/internal/images";
import { type ComponentChildren, Fragment } from "preact";
import { useState } from "preact/hooks";
import { formatNumber } from "../format.ts";
import { TABLE_ROWS } from "../limits.ts";

interface TableProps<T> {
  readonly label: string;
  readonly rows: readonly T[];
  readonly keyOf: (row: T) => string;
  /**
   * The cell renderers, by heading. A column is omitted if all its cells are `undefined`. On a
   * phone, the first two cells are the title of their row, and the others follow with their
   * headings.
   */
  readonly columns: Readonly<Record<string, (row: T) => ComponentChildren>>;
  /** A problem, which gets a line below its row. */
  readonly noteOf?: (row: T) => string | undefined;
  /** Shown instead of a table without rows. */
  readonly empty?: string;
}

export function Table<T>({ label, rows, keyOf, columns, noteOf, empty = "" }: TableProps<T>) {
  const [limit, setLimit] = useState(TABLE_ROWS);
  if (rows.length === 0) return <p class="muted">{empty}</p>;
  const shown = rows.slice(0, limit);
  const filled = Object.entries(columns)
    .map(([heading, cell]) => ({ heading, cells: shown.map(cell) }))
    .filter(({ cells }) => cells.some((cell) => cell !== undefined));
  return (
    <div class="table" role="group" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {filled.map(({ heading }) => (
              <th key={heading} scope="col">
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {shown.map((row, at) => {
            const note = shortenImages(noteOf?.(row) ?? "");
            return (
              <Fragment key={keyOf(row)}>
                <tr>
                  {filled.map(({ heading, cells }) => (
                    <td key={heading} data-heading={heading}>
                      {cells[at]}
                    </td>
                  ))}
                </tr>
                {note !== "" && (
                  <tr class="note">
                    <td colSpan={filled.length}>{note}</td>
                  </tr>
                )}
              </Fragment>
            );
          })}
        </tbody>
      </table>
      {rows.length > limit && (
        <button type="button" onClick={() => setLimit(limit * 4)}>
          Show more of {formatNumber(rows.length)}
        </button>
      )}
    </div>
  );
}
