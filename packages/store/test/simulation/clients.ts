import { RaftNodeError } from "@waggle/raft";
import { checkLinearizable, ClientHistory, mapModel } from "@waggle/raft/testing";
import { isStoreError } from "../../src/index.ts";
import type { Machine } from "./machine.ts";
import type { Site } from "./site.ts";

type Input = Parameters<ReturnType<typeof mapModel>["step"]>[1];

/** Clients move on to a new key this often, so that no later write hides a lost one. */
const KEY_MS = 1_000;
const PATIENCE = { timeoutMs: 1_500 };

/** Clients that take every serving member for one store. A second group would disappoint them. */
export class Clients {
  readonly history: ClientHistory<Input, string | boolean>;
  isPaused = false;
  /** The ids of the groups that have served them. */
  readonly groupIds = new Set<string>();
  readonly #site: Site;
  readonly #keys = new Set<string>();
  #writes = 0;

  constructor(site: Site) {
    this.#site = site;
    this.history = new ClientHistory(() => site.world.nowMs);
  }

  /** Makes random calls on random members, until the end of the run. */
  run(): void {
    const { world, random, serving } = this.#site;
    world.clock.setTimer(random.range(0, 400), () => this.run());
    for (const { store } of serving) {
      const groupId = store?.raft.status().groupId;
      if (groupId !== undefined) this.groupIds.add(groupId);
    }
    if (this.isPaused || serving.length === 0) return;
    const newest = String(Math.floor(world.nowMs / KEY_MS));
    this.#keys.add(newest);
    const input: Input = random.chance(0.6)
      ? { key: newest, operation: { kind: "write", value: String((this.#writes += 1)) } }
      : { key: random.pick([...this.#keys]), operation: { kind: "read" } };
    void this.#call(random.pick(serving), input);
  }

  /** Reads each key on each member. Throws unless the history is linearizable. */
  async check(): Promise<void> {
    const reads = this.#site.serving.flatMap((machine) =>
      [...this.#keys].map((key) => this.#call(machine, { key, operation: { kind: "read" } })),
    );
    await Promise.all(reads);
    const verdict = checkLinearizable(mapModel(), this.history.operations());
    if (verdict.kind !== "violation") return;
    throw new Error(`not linearizable: nothing explains ${JSON.stringify(verdict.stuck[0])}`);
  }

  #call({ name, store }: Machine, input: Input): Promise<void> {
    const { key, operation } = input;
    const call =
      operation.kind === "write"
        ? store!.update((tx) => tx.put("register", key, operation.value), PATIENCE).then(() => true)
        : store!.read(PATIENCE).then((view) => view.get("register", key)?.value ?? "");
    const classified = call.catch((cause: unknown) => {
      const isRefused = isStoreError(cause) && cause.code !== "unknown-outcome";
      throw isRefused ? new RaftNodeError("aborted", "refused", { cause }) : cause;
    });
    return this.history.note(name, input, classified);
  }
}
