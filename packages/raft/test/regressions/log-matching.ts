import type { RaftTracer } from "@waggle/raft-core";

/**
 * Notes in what members send whatever breaks Log Matching (Raft paper, figure 3): one index and
 * term, two entries.
 */
export class LogMatching {
  readonly violations: string[] = [];
  readonly #seen = new Map<string, string>();

  /** For the `trace` of all members. */
  readonly trace: RaftTracer = (event) => {
    if (event.type !== "sent" || event.message.type !== "append") return;
    const { from, term, logTerm, entries } = event.message;
    let previous: number = logTerm;
    for (const entry of entries) {
      const place = `${entry.index} of term ${entry.term}`;
      const what = `${new TextDecoder().decode(entry.data)} after term ${previous}`;
      const known = this.#seen.get(place) ?? what;
      this.#seen.set(place, known);
      if (known !== what) this.violations.push(`${from} in ${term}: ${place}: ${known}, ${what}`);
      previous = entry.term;
    }
  };
}
