import type { LoadJson } from "@waggle/engine-api";
import type { SwimDriver } from "@waggle/gossip-swim/driver";
import { sleep } from "@waggle/swarm-state/internal";
import * as z from "zod";
import type { Clock } from "../../base/clock.ts";
import type { MachineLoad } from "../../base/platform.ts";
import { decodeJson } from "../json.ts";
import { LOAD_QUERY_BATCH_SIZE } from "../limits.ts";

/** Time for which a manager uses the loads of all nodes before it asks them again. */
const LOAD_CACHE_MS = 2_000;

/**
 * Cache time per node, used if the total exceeds `LOAD_CACHE_MS`. A manager thus queries at most
 * 250 nodes a second on average.
 */
const LOAD_CACHE_MS_PER_NODE = 4;
/** Time for the nodes to report their load. Later ones are left out. */
const LOAD_QUERY_TIMEOUT_MS = 500;

type Driver = Pick<SwimDriver, "name" | "members" | "sendTo" | "subscribeMessages" | "status">;
type Loads = LoadJson["Nodes"];

/** Delay between two batches of queries. */
const PAUSE_MS = 10;

const amount = z.number().nonnegative();
const messageSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("get-load"), from: z.string() }),
  z.object({
    type: z.literal("load"),
    from: z.string(),
    load: z.object({
      CPU: amount.max(1),
      Load1: amount,
      MemoryUsedBytes: amount,
      MemoryTotalBytes: amount,
      Disk: z.object({ FreeBytes: amount, TotalBytes: amount }).optional(),
    }),
  }),
]);
type Message = z.output<typeof messageSchema>;

/**
 * Queries all nodes for their load, with one datagram each way, and responds to such queries. Sends
 * nothing unsolicited.
 */
export class LoadExchange {
  readonly #driver: Driver;
  readonly #measure: () => Promise<MachineLoad>;
  readonly #clock: Clock;
  readonly #awaited = new Set<string>();
  #responses: Loads[number][] = [];
  #round: Promise<Loads> | undefined;
  #validUntilMs = 0;

  constructor(driver: Driver, measure: () => Promise<MachineLoad>, clock: Clock) {
    this.#clock = clock;
    this.#driver = driver;
    this.#measure = measure;
    driver.subscribeMessages((payload) => this.#receive(payload));
  }

  /**
   * The loads of this node and of those that respond in time. All callers share recent responses.
   */
  loads(): Promise<Loads> {
    if (this.#round === undefined || this.#clock.awake() >= this.#validUntilMs) {
      this.#validUntilMs = Infinity;
      this.#round = this.#queryAll();
    }
    return this.#round;
  }

  async #queryAll(): Promise<Loads> {
    const { name: from } = this.#driver;
    const others = this.#driver
      .members()
      .filter(({ name, state }) => name !== from && state === "alive");
    this.#responses = [{ NodeID: from, At: this.#clock.now(), ...(await this.#measure()) }];
    for (const [at, { name }] of others.entries()) {
      // Simultaneous responses would overflow the socket's buffer, and gossip would lose the
      // responses to its probes.
      if (at > 0 && at % LOAD_QUERY_BATCH_SIZE === 0) await sleep(this.#clock, PAUSE_MS);
      this.#awaited.add(name);
      this.#send(name, { type: "get-load", from });
    }
    for (
      let waitedMs = 0;
      this.#awaited.size > 0 && waitedMs < LOAD_QUERY_TIMEOUT_MS;
      waitedMs += PAUSE_MS
    ) {
      await sleep(this.#clock, PAUSE_MS);
    }
    this.#awaited.clear();
    this.#validUntilMs =
      this.#clock.awake() + Math.max(LOAD_CACHE_MS, others.length * LOAD_CACHE_MS_PER_NODE);
    return this.#responses;
  }

  #receive(payload: Uint8Array): void {
    const message = decode(payload);
    if (message?.type === "get-load") {
      const from = this.#driver.name;
      void this.#measure().then((load) => this.#send(message.from, { type: "load", from, load }));
    } else if (message !== undefined && this.#awaited.delete(message.from)) {
      this.#responses.push({ NodeID: message.from, At: this.#clock.now(), ...message.load });
    }
  }

  #send(to: string, message: Message): void {
    if (this.#driver.status() === "running") {
      this.#driver.sendTo(to, Buffer.from(JSON.stringify(message)));
    }
  }
}

/** `undefined` for other messages, such as those of later releases. */
function decode(payload: Uint8Array): Message | undefined {
  try {
    return decodeJson(payload, messageSchema, "message");
  } catch {
    return undefined;
  }
}
