import type { NodeId } from "@waggle/raft-core";
import type { PeerConnection } from "../../src/index.ts";
import type { TestCluster } from "../../src/testing/index.ts";
import { decodeMessages } from "../../src/network/frames.ts";
import { type Lane, laneOf } from "../../src/network/lanes.ts";

/**
 * Makes every frame of messages wait for a random time before it leaves, in each lane for itself:
 * heartbeats and appends overtake each other, while each lane stays in order. Holds for members
 * that are started from here on.
 */
export class SlowLanes {
  /** How often a frame of one lane overtook one of the other. */
  readonly overtakings: Record<Lane, number> = { bulk: 0, prompt: 0 };
  readonly #cluster: TestCluster;
  readonly #delayMsMax: number;
  /** What is on its way between two members, in the order in which it was sent. */
  readonly #underWay = new Map<string, { readonly lane: Lane }[]>();

  constructor(cluster: TestCluster, delayMsMax: number) {
    this.#cluster = cluster;
    this.#delayMsMax = delayMsMax;
    const { network } = cluster;
    const transportOf = network.transport.bind(network);
    network.transport = (id) => {
      const transport = transportOf(id);
      return {
        ...transport,
        dial: async (peer, protocol, options) =>
          this.#slow(await transport.dial(peer, protocol, options), id, peer),
      };
    };
  }

  #slow(connection: PeerConnection, from: NodeId, to: NodeId): PeerConnection {
    let isHello = true;
    return {
      protocol: connection.protocol,
      closed: connection.closed,
      frames: connection.frames,
      close: () => connection.close(),
      destroy: () => {
        connection.destroy();
      },
      send: async (frame) => {
        const [first] = isHello || connection.protocol !== "raft/1" ? [] : decodeMessages(frame);
        isHello = false;
        if (first !== undefined) await this.#travel(`${from}>${to}`, laneOf(first));
        await connection.send(frame);
      },
    };
  }

  async #travel(way: string, lane: Lane): Promise<void> {
    const frame = { lane };
    const underWay = this.#underWay.get(way) ?? [];
    this.#underWay.set(way, underWay);
    underWay.push(frame);
    await this.#cluster.sleep(this.#cluster.random.range(0, this.#delayMsMax));
    const before = underWay.slice(0, underWay.indexOf(frame));
    if (before.some((other) => other.lane !== lane)) this.overtakings[lane] += 1;
    underWay.splice(before.length, 1);
  }
}
