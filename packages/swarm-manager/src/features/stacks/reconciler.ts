import { STACK_LABEL } from "@waggle/swarm-state";
import type { ChangeEvent, SwarmObject, SwarmStore, Transaction } from "@waggle/swarm-state";
import type { Clock } from "../../clock.ts";
import type { Logger } from "../../logger.ts";
import { TIMER_MS_MAX } from "../../loop/limits.ts";
import { advance } from "./advance.ts";
import {
  NEW_LEADER_GRACE_MS,
  RECONCILE_REST_FACTOR,
  RECONCILE_RETRY_MS,
  RECONCILE_SPACING_MS,
} from "./limits.ts";
import { FILE_KINDS, FILE_LABEL, findStack } from "../../rules/stack-members.ts";
import { tidy } from "./remove.ts";

/** Options of {@link StackReconciler}. */
export interface StackReconcilerOptions {
  readonly store: SwarmStore;
  readonly newId: () => string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** When the reconciler looks at a stack next. */
interface Visit {
  readonly atMs: number;
  readonly cancel: () => void;
}

/** Carries out deployments, and deletes what stacks no longer need. Runs only on the leader. */
export class StackReconciler {
  readonly #options: StackReconcilerOptions;
  /** By the name of the stack. Each has its own timer, so none delays another. */
  readonly #visits = new Map<string, Visit>();
  /** The stacks whose tasks and nodes matter. */
  readonly #deploying = new Set<string>();
  #unsubscribe: (() => void) | undefined;
  #graceUntilMs = 0;
  #spacingMs = 0;

  constructor(options: StackReconcilerOptions) {
    this.#options = options;
  }

  start(): void {
    const { store, clock } = this.#options;
    this.#unsubscribe ??= store.subscribe((event) => this.#changed(event));
    this.#graceUntilMs = clock.now() + NEW_LEADER_GRACE_MS;
    this.#visitAll();
  }

  stop(): void {
    this.#unsubscribe?.();
    this.#unsubscribe = undefined;
    for (const { cancel } of this.#visits.values()) cancel();
    this.#visits.clear();
    this.#deploying.clear();
  }

  #visitAll(): void {
    const view = this.#options.store.view();
    const files = FILE_KINDS.flatMap((kind) => [...view.listBy(kind, "label", FILE_LABEL)]);
    for (const object of [...view.list("stack"), ...files]) this.#concerns(object);
  }

  #changed({ changes, restored }: ChangeEvent): void {
    if (restored) this.#visitAll();
    for (const { object } of changes) this.#concerns(object);
  }

  #concerns(object: SwarmObject): void {
    if (object.kind === "stack") this.#schedule(object.name);
    else if (object.kind === "node") for (const name of this.#deploying) this.#schedule(name);
    else if (object.kind === "task") {
      const name = object.service.labels[STACK_LABEL];
      if (name !== undefined && this.#deploying.has(name)) this.#schedule(name);
    } else if ("spec" in object && "labels" in object.spec) {
      const { [STACK_LABEL]: name, [FILE_LABEL]: file } = object.spec.labels;
      if (name === undefined) return;
      if (file !== undefined || findStack(this.#options.store.view(), name)) this.#schedule(name);
    }
  }

  #schedule(name: string, wantedMs = 0): void {
    if (this.#unsubscribe === undefined || wantedMs === Infinity) return;
    const { clock } = this.#options;
    const nowMs = clock.now();
    const delayMs = Math.min(
      Math.max(wantedMs - nowMs, RECONCILE_SPACING_MS, this.#spacingMs),
      TIMER_MS_MAX,
    );
    const planned = this.#visits.get(name);
    if (planned !== undefined && planned.atMs <= nowMs + delayMs) return;
    planned?.cancel();
    const cancel = clock.setTimer(delayMs, () => void this.#visit(name));
    this.#visits.set(name, { atMs: nowMs + delayMs, cancel });
  }

  async #visit(name: string): Promise<void> {
    const { store, clock, logger } = this.#options;
    this.#visits.delete(name);
    try {
      const startMs = clock.now();
      const written = store.update((tx) => this.#reconcile(tx, name));
      this.#spacingMs = Math.min(
        (clock.now() - startMs) * RECONCILE_REST_FACTOR,
        RECONCILE_RETRY_MS,
      );
      this.#schedule(name, await written);
    } catch (error) {
      if (this.#unsubscribe === undefined) return;
      logger.warn({ stack: name, error }, "could not continue with a stack; trying again");
      this.#schedule(name, clock.now() + RECONCILE_RETRY_MS);
    }
  }

  #reconcile(tx: Transaction, name: string): number {
    const stack = findStack(tx, name);
    if (stack?.deployment.state !== "deploying") {
      this.#deploying.delete(name);
      return tidy(tx, name);
    }
    this.#deploying.add(name);
    // Only a deployment that an earlier leader began has lost time.
    const isInherited = stack.deployment.createdAtMs < this.#graceUntilMs - NEW_LEADER_GRACE_MS;
    const graceUntilMs = isInherited ? this.#graceUntilMs : 0;
    return advance(tx, stack, { newId: this.#options.newId, graceUntilMs });
  }
}
