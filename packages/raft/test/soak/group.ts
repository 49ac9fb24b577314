import type { FromMember } from "../../benchmarks/kv/control.ts";
import { join } from "node:path";
import { Link } from "./link.ts";
import { Member } from "./member.ts";

/**
 * Short times, so that a minute has many elections, and small files, so that it has many snapshots.
 */
const settings = {
  tickMs: 30,
  electionTicks: 10,
  heartbeatTicks: 2,
  snapshotIntervalEntries: 100,
  trailingEntries: 20,
  segmentBytes: 65_536,
};

/** Members as processes, with a link for each direction between two of them. */
export class Group {
  readonly members: readonly Member[];
  readonly #links: ReadonlyMap<string, Link>;
  readonly #leaders = new Map<number, number>();
  /** Members that were behind the log and got a snapshot. */
  restores = 0;
  /** What no member may do, whatever happens to it. */
  readonly faults: string[] = [];

  private constructor(directory: string, ids: readonly number[], links: ReadonlyMap<string, Link>) {
    this.#links = links;
    this.members = ids.map(
      (id) =>
        new Member({
          config: { id, directory: join(directory, `member-${id}`), voters: ids, ...settings },
          peers: () =>
            ids.filter((to) => to !== id).map((to) => [to, this.link(id, to).port] as const),
          onMessage: (message) => {
            this.#hear(id, message);
          },
          onFault: (what) => this.faults.push(what),
        }),
    );
  }

  /** Makes a group of `size` members below a directory; none runs yet. */
  static async open(directory: string, size: number): Promise<Group> {
    const ids = Array.from({ length: size }, (_, at) => at + 1);
    const links = new Map<string, Link>();
    for (const from of ids) {
      for (const to of ids) {
        if (from !== to) {
          links.set(`${from} ${to}`, await Link.open(() => group.member(to).peerPort));
        }
      }
    }
    const group: Group = new Group(directory, ids, links);
    return group;
  }

  /** Terms that had a leader. */
  get terms(): number {
    return this.#leaders.size;
  }

  /** Who led last. */
  get leader(): Member | undefined {
    const id = this.#leaders.get(Math.max(...this.#leaders.keys()));
    return id === undefined ? undefined : this.member(id);
  }

  member(id: number): Member {
    return this.members.find((member) => member.id === id)!;
  }

  link(from: number, to: number): Link {
    return this.#links.get(`${from} ${to}`)!;
  }

  /** All links between some members and all others, in both directions. */
  linksAround(some: readonly Member[]): readonly Link[] {
    const others = this.members.filter((member) => !some.includes(member));
    return some.flatMap(({ id }) =>
      others.flatMap((other) => [this.link(id, other.id), this.link(other.id, id)]),
    );
  }

  async stop(): Promise<void> {
    await Promise.all(this.members.map((member) => member.end()));
    for (const link of this.#links.values()) link.close();
  }

  #hear(id: number, message: FromMember): void {
    if (message.type === "failed") this.faults.push(`member ${id} failed: ${message.message}`);
    if (message.type === "restored") this.restores += 1;
    if (message.type !== "role" || message.role !== "leader") return;
    const other = this.#leaders.get(message.term) ?? id;
    if (other !== id) this.faults.push(`${other} and ${id} both led in term ${message.term}`);
    this.#leaders.set(message.term, id);
  }
}
