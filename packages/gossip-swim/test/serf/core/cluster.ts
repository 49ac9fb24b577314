import { createRandom } from "@waggle/simkit";
import type { Member } from "../../../src/index.ts";
import type { SerfEvent } from "../../../src/serf/core/member.ts";
import { createKeyRing } from "../../../src/security/key-ring.ts";
import { Serf } from "../../../src/serf/core/serf.ts";
import { encodeTags } from "../../../src/serf/core/tags.ts";

/** One member in a cluster without a network: what it sends arrives immediately, and is counted. */
export interface SerfNode {
  readonly serf: Serf;
  /** `TYPE NAME`, or the name of an event of the application. */
  readonly told: string[];
  /** Messages that it spread, and how many of them for others. */
  spread: number;
  passedOn: number;
  /** What SWIM tells it of another one. */
  swim(type: "join" | "failed" | "leave", name: string): void;
}

/** Members that all know each other; each has its name for a tag. */
export function createSerfCluster(...names: string[]): Record<string, SerfNode> {
  const members = names.map((name, index): Member => ({
    ...{ name, state: "alive", incarnation: 1 },
    address: { host: `10.0.0.${index}`, port: 7946 },
    meta: encodeTags({ is: name }),
    versions: Uint8Array.of(1, 5, 2, 2, 5, 5),
  }));
  const memberOf = (name: string) => members.find((member) => member.name === name);
  const nodes: Record<string, SerfNode> = {};
  for (const name of names) {
    const told: string[] = [];
    const others = () => names.filter((other) => other !== name).map((other) => nodes[other]!);
    const serf = new Serf({
      name,
      members: () => [memberOf(name)!, ...members.filter((member) => member.name !== name)],
      member: memberOf,
      broadcast: (message, options) => {
        nodes[name]!.spread += 1;
        if (options?.isPassedOn === true) nodes[name]!.passedOn += 1;
        for (const other of others()) other.serf.handleMessage(message, 0);
      },
      sendTo: (to, message) => nodes[to]?.serf.handleMessage(message, 0),
      notify: (event) => told.push(textOf(event)),
      random: createRandom(1),
      keys: createKeyRing([new Uint8Array(32)]),
      answer: ({ payload }) => payload,
    });
    const swim = (type: "join" | "failed" | "leave", about: string): void => {
      const member = memberOf(about)!;
      if (type === "failed") serf.handleMemberEvent({ type, member, by: "swim" }, 0);
      else serf.handleMemberEvent({ type, member, previous: undefined }, 0);
    };
    nodes[name] = { serf, told, spread: 0, passedOn: 0, swim };
  }
  for (const name of names) {
    for (const other of names) if (other !== name) nodes[name]!.swim("join", other);
  }
  for (const { told } of Object.values(nodes)) told.length = 0;
  return nodes;
}

function textOf(event: SerfEvent): string {
  if (event.type === "user") return `user ${event.name} ${Buffer.from(event.payload).toString()}`;
  if (event.type === "keys") return event.type;
  const by = "by" in event ? ` by ${event.by}` : "";
  return `${event.type} ${event.member.name}${by}: ${event.member.status}`;
}
