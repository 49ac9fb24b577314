/**
 * Returns ` Did you mean "NAME"?` for the known name that is nearest to a mistyped one, or nothing.
 */
export function suggest(typed: string, known: Iterable<string>): string {
  let best: string | undefined;
  let fewest = Math.min(3, Math.ceil(typed.length / 3)) + 1;
  for (const name of known) {
    // Comparing takes quadratic time.
    if (typed.length > 64 || Math.abs(name.length - typed.length) >= fewest) continue;
    const edits = countEdits(typed.toLowerCase(), name.toLowerCase());
    if (edits < fewest) [best, fewest] = [name, edits];
  }
  return best === undefined ? "" : ` Did you mean "${best}"?`;
}

/** Returns the edit distance between two strings. */
function countEdits(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let done = 0; done < from.length; done += 1) {
    const above = row;
    let left = done + 1;
    row = above.map((edits, index) => {
      const diagonal = (above[index - 1] ?? Infinity) + (from[done] === to[index - 1] ? 0 : 1);
      left = Math.min(edits + 1, left + 1, diagonal);
      return left;
    });
  }
  return row.at(-1) ?? 0;
}
