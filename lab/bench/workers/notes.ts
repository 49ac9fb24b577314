import { seconds } from "../figures.ts";

/** Collects the figures of a long benchmark, and prints each one at once. */
export function takeNotes(say: (text: string) => void) {
  const figures: Record<string, string> = {};
  const rows: string[] = [];
  const note = (what: string, figure: string): void => {
    figures[what] = figure;
    rows.push(`  ${`${what}:`.padEnd(58)} ${figure}`);
    say(rows.at(-1)!);
  };
  return { figures, rows, note };
}

/** Call the function after each join. It shows the progress. */
export function countJoins(say: (text: string) => void): () => void {
  const startedMs = performance.now();
  let count = 0;
  return () => {
    count += 1;
    if (count % 25 === 0) {
      say(`${count} have joined after ${seconds(performance.now() - startedMs)}`);
    }
  };
}
