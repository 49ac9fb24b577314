import { EventEmitter, once } from "node:events";
import type { ServerResponse } from "node:http";
import { Sight, visibleView } from "@waggle/swarm-manager/internal";
import { isStackUser, mayComplete } from "@waggle/swarm-state/internal";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { DashboardSource } from "./options.ts";
import type { LiveMessage, Rows, Server } from "./protocol.ts";
import {
  type Caller,
  type ChangeEvent,
  hasEnded,
  type SwarmObject,
  type View,
} from "@waggle/swarm-state";
import { inBatches } from "./in-batches.ts";
import { LIVE_BACKLOG_MAX, ROWS_PER_BATCH } from "./limits.ts";
import { RecentChanges } from "./recent-changes.ts";
import { addRow, emptyRows, type LiveObject } from "./rows.ts";
import { tokenOf } from "./token.ts";
import { visibleRows } from "./visible-rows.ts";

/** Time for which changes are collected before they are sent to a page. */
const LIVE_DELAY_MS = 30;
/**
 * Interval at which a page receives new events and the leader's id. This heartbeat also lets the
 * page detect a frozen manager.
 */
const LIVE_HEARTBEAT_MS = 1_000;
/**
 * How often a page gets the load of nodes, the reports of managers, and the suspicions of gossip.
 */
const MEASURE_INTERVAL_MS = 3_000;

export interface LiveOptions {
  readonly manager: DashboardSource;
  readonly server: Server;
  /** The swarm token, if the request had that one. The stream ends when it is no longer valid. */
  readonly token?: string | undefined;
  /** The page offers only what this user may do. Absent: an administrator. */
  readonly caller?: Caller | undefined;
  /** Aborts when a user's token ends. */
  readonly revoked?: AbortSignal | undefined;
}

/**
 * Sends the state, and then its changes and measurements, as server-sent events. Remembers only the
 * ids of changed objects, and reads the objects when it sends them. So a slow page skips states,
 * and needs little memory.
 */
export class LiveStream {
  readonly #response: ServerResponse;
  readonly #options: LiveOptions;
  readonly #changed = new Map<string, LiveObject["kind"]>();
  readonly #events = new EventEmitter();
  readonly #ended = new AbortController();

  constructor(response: ServerResponse, options: LiveOptions) {
    this.#response = response;
    this.#options = options;
  }

  /** Resolves when the stream has ended. */
  async run(): Promise<void> {
    const { manager, server, caller, revoked } = this.#options;
    const { signal } = this.#ended;
    if (this.#response.destroyed) return;
    this.#response.once("close", () => this.#ended.abort());
    this.#response.writeHead(200, { "Content-Type": "text/event-stream" });
    revoked?.addEventListener("abort", () => this.#expire(), { signal });
    const unsubscribe = manager.store.subscribe((event) => this.#recordChanges(event));
    const heartbeat = setInterval(() => this.#writeLeader(), LIVE_HEARTBEAT_MS);
    try {
      this.#write({ type: "hello", ...server, caller });
      this.#writeLeader();
      await this.#sendState();
      const { monitor } = manager;
      await Promise.all([
        this.#followChanges(),
        this.#followEvents(),
        this.#repeat(async () => ({ type: "load", ...(await monitor.load()) })),
        this.#repeat(async () => ({ type: "managers", ...(await monitor.managers()) })),
        this.#repeat(() => ({ type: "gossip", ...monitor.gossip() })),
      ]);
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      this.#ended.abort();
      clearInterval(heartbeat);
      unsubscribe();
      this.#response.end();
    }
  }

  #recordChanges({ changes, restored }: ChangeEvent): void {
    const sees = this.#createFilter();
    for (const change of changes) {
      const { object } = change;
      const { kind, id } = object;
      // An object that leaves the user's stacks is sent as deleted.
      const previous = change.type === "delete" ? undefined : change.previous;
      if (!sees(object) && !(previous && sees(previous))) continue;
      if (kind === "node" || kind === "service" || kind === "stack" || kind === "task") {
        this.#changed.set(id, kind);
      }
      // The row of a job or set-up service has the outcome of its run.
      if (
        kind === "task" &&
        (mayComplete(object.service) || (object.jobIteration !== undefined && hasEnded(object)))
      ) {
        this.#changed.set(object.serviceId, "service");
      }
      if (kind === "cluster") this.#checkToken();
    }
    // The page then connects again, and reads the whole state.
    if (restored || this.#changed.size > LIVE_BACKLOG_MAX) this.#ended.abort();
    if (this.#changed.size > 0) this.#events.emit("change");
  }

  #createFilter(): (object: SwarmObject) => boolean {
    const { manager, caller } = this.#options;
    if (!isStackUser(caller)) return () => true;
    const sight = new Sight(manager.store.view(), caller);
    // The page may have a task that was hidden when its service was removed.
    return (object) =>
      object.kind === "task" ? sight.seesMember(object.service) : sight.sees(object);
  }

  /** The state that the page sees. */
  #view(): View {
    return visibleView(this.#options.manager.store.view(), this.#options.caller);
  }

  #checkToken(): void {
    const { manager, token } = this.#options;
    if (token !== undefined && tokenOf(manager.store.view()) !== token) this.#expire();
  }

  /** Sends the last message at once: the port closes with the removal of the last user. */
  #expire(): void {
    this.#write({ type: "expired" });
    this.#response.end();
    this.#ended.abort();
  }

  async #sendState(): Promise<void> {
    for (const kind of ["service", "stack", "node", "task"] as const) {
      for await (const batch of inBatches((after) => this.#view().list(kind, after))) {
        const [rows, view] = [emptyRows(), this.#view()];
        for (const object of batch) {
          if (object.kind !== "task" || !hasEnded(object)) addRow(rows, object, view);
        }
        await this.#sendRows(rows);
      }
    }
    await this.#send({ type: "complete" });
  }

  async #followChanges(): Promise<never> {
    const { signal } = this.#ended;
    for (;;) {
      if (this.#changed.size === 0) await once(this.#events, "change", { signal });
      await sleep(LIVE_DELAY_MS, undefined, { signal });
      while (this.#changed.size > 0) await this.#sendChanges();
    }
  }

  async #followEvents(): Promise<never> {
    const { manager, caller } = this.#options;
    const recent = new RecentChanges(manager.monitor.events.history, caller);
    for (;;) {
      const changes = recent.read();
      if (changes.length > 0) await this.#send({ type: "changes", changes });
      await sleep(LIVE_HEARTBEAT_MS, undefined, { signal: this.#ended.signal });
    }
  }

  /** Each measurement has its own loop, because one can wait for a node that does not respond. */
  async #repeat(measure: () => LiveMessage | Promise<LiveMessage>): Promise<never> {
    for (;;) {
      await this.#send(await measure());
      await sleep(MEASURE_INTERVAL_MS, undefined, { signal: this.#ended.signal });
    }
  }

  async #sendChanges(): Promise<void> {
    const view = this.#view();
    const rows = emptyRows();
    let count = 0;
    for (const [id, kind] of this.#changed) {
      this.#changed.delete(id);
      const object = view.get(kind, id);
      if (object === undefined) rows.deleted.push(id);
      else addRow(rows, object, view);
      if (++count === ROWS_PER_BATCH) break;
    }
    await this.#sendRows(rows);
    if (count === ROWS_PER_BATCH) await nextTurn();
  }

  #sendRows(rows: Rows): Promise<void> {
    const { caller } = this.#options;
    return this.#send({
      type: "rows",
      ...visibleRows(rows, { caller, view: this.#view() }),
    });
  }

  #writeLeader(): void {
    if (this.#response.writableNeedDrain) return;
    this.#write({ type: "leader", nodeId: this.#options.manager.leaderId() ?? "" });
  }

  /**
   * Sends a message, and waits for the connection to drain if necessary. Rejects if the stream has
   * ended.
   */
  async #send(message: LiveMessage): Promise<void> {
    const { signal } = this.#ended;
    signal.throwIfAborted();
    if (!this.#write(message)) await once(this.#response, "drain", { signal });
  }

  #write(message: LiveMessage): boolean {
    if (this.#response.writableEnded) return true;
    return this.#response.write(`data: ${JSON.stringify(message)}\n\n`);
  }
}
