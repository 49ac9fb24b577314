/**
 * The rows that the database must have, after the answers that its client got. Rows are numbered
 * from 1.
 */
export class Rows {
  confirmed = 0;
  #sent = 0;
  readonly #kept = new Set<number>();
  readonly #discarded = new Set<number>();
  /** The rows that an import may have replaced. */
  #doubtful = { after: 0, until: 0 };

  /** The number of the last row that was sent. */
  get last(): number {
    return this.#sent;
  }

  /** Records a write. If it rejects, it may or may not have taken effect. */
  async write(send: (id: number) => Promise<unknown>): Promise<void> {
    const id = ++this.#sent;
    await send(id);
    this.confirmed++;
    if (id <= this.#doubtful.after || id > this.#doubtful.until) this.#kept.add(id);
  }

  /**
   * Records the import of an export that has the rows until `exported`. Later rows that are
   * confirmed when it begins must be gone. Those that are sent while it runs may be gone.
   */
  async import(exported: number, carryOut: () => Promise<unknown>): Promise<void> {
    const later = [...this.#kept].filter((id) => id > exported);
    this.#doubtful = { after: exported, until: Infinity };
    for (const id of later) this.#kept.delete(id);
    await carryOut();
    this.#doubtful = { after: exported, until: this.#sent };
    for (const id of later) this.#discarded.add(id);
  }

  /** Returns a function that describes what is wrong with the rows of a read that begins now. */
  expect(): (found: readonly number[]) => string[] {
    const [kept, discarded] = [[...this.#kept], [...this.#discarded]];
    return (found) => {
      const present = new Set(found);
      const lost = kept.filter((id) => !present.has(id));
      const back = discarded.filter((id) => present.has(id));
      return [
        ...describe(lost, "were confirmed and are lost"),
        ...describe(back, "outlived an import"),
      ];
    };
  }
}

function describe(ids: readonly number[], what: string): string[] {
  return ids.length === 0 ? [] : [`${ids.length} rows from ${ids[0]} to ${ids.at(-1)} ${what}`];
}
