export type Kind = "services" | "secrets" | "configs" | "networks";
export const KINDS: readonly Kind[] = ["services", "secrets", "configs", "networks"];

/** Each write gives its object a new revision, as a label. */
export type Revision = number | "absent";

/** The revisions that each object may have, after the answers that users got. */
export class Ledger {
  confirmed = 0;
  unconfirmed = 0;
  readonly #objects = new Map(KINDS.map((kind) => [kind, new Map<string, Set<Revision>>()]));

  /** Records a write. If it rejects, it may or may not have taken effect. */
  async write<T>(kind: Kind, name: string, revision: Revision, send: () => Promise<T>): Promise<T> {
    const objects = this.#objects.get(kind)!;
    objects.set(name, this.#possible(kind, name).add(revision));
    this.unconfirmed++;
    const answer = await send();
    objects.set(name, new Set([revision]));
    this.unconfirmed--;
    this.confirmed++;
    return answer;
  }

  /** The objects that may exist. */
  names(kind: Kind): string[] {
    const all = [...this.#objects.get(kind)!];
    return all.filter(([, each]) => each.size > 1 || !each.has("absent")).map(([name]) => name);
  }

  /** The objects that exist, and have no write with an unknown outcome. */
  certain(kind: Kind): string[] {
    return this.names(kind).filter((name) => this.#possible(kind, name).size === 1);
  }

  /** Describes each object whose revision no sequence of the writes explains. */
  compare(kind: Kind, found: ReadonlyMap<string, number>): string[] {
    const names = new Set([...this.#objects.get(kind)!.keys(), ...found.keys()]);
    return [...names].flatMap((name) => {
      const [revision, possible] = [
        found.get(name) ?? "absent",
        this.#possible(kind, name),
      ] as const;
      return possible.has(revision)
        ? []
        : [`${kind}/${name} is ${revision}, not ${[...possible].join(" or ")}`];
    });
  }

  /** Takes what was found as the outcome of all writes until now. */
  settle(kind: Kind, found: ReadonlyMap<string, number>): void {
    this.#objects.set(
      kind,
      new Map([...found].map(([name, revision]) => [name, new Set([revision])])),
    );
  }

  #possible(kind: Kind, name: string): Set<Revision> {
    return this.#objects.get(kind)!.get(name) ?? new Set(["absent"]);
  }
}
