import type { ChangeEvent, Deployment } from "@waggle/swarm-state";
import type { SimulatedHost } from "../../src/testing/index.ts";
import type { DataLedger } from "./data-ledger.ts";
import { SHOP } from "./shop.ts";

/**
 * Checks that success means what it says: the volumes have the data that the answer names. It looks
 * at the disks of the hosts.
 */
export class OutcomeChecker {
  readonly #ledger: DataLedger;
  readonly #fail: (text: string) => void;
  #deployment: Deployment | undefined;
  #index = 0;

  constructor(ledger: DataLedger, fail: (text: string) => void) {
    this.#ledger = ledger;
    this.#fail = fail;
  }

  /**
   * Call it when the client has reported the success of a restore or a failover. `wanted` is the
   * text that the user has chosen.
   */
  expectArrival(name: string, groupId: string, wanted?: string): void {
    const found = this.#ledger.arrivalOf(name, groupId);
    if (found === undefined) this.#fail(`success was reported, but volume ${name} got no data`);
    else if (found !== (wanted ?? found)) {
      this.#fail(`success was reported, but volume ${name} got "${found}", not "${wanted}"`);
    }
  }

  /** Call it after the ledger has seen the entry. */
  onApplied({ index, changes, restored }: ChangeEvent): void {
    if (index <= this.#index || restored || this.#ledger.isRewound) return;
    this.#index = index;
    for (const { type, object } of changes) {
      if (object.kind !== "stack" || object.name !== SHOP) continue;
      const before = this.#deployment;
      this.#deployment = type === "delete" ? undefined : object.deployment;
      if (before?.number !== object.deployment.number) continue;
      if (before.point?.isTaken !== true) this.#checkPoint(object.deployment);
      if (before.data?.phase !== "done") this.#checkData(object.deployment);
    }
  }

  #checkPoint({ number, point }: Deployment): void {
    const name = `before-revision-${number}`;
    const isTaken = (volume: string): boolean =>
      pointsOn(this.#ledger.hosts).some((each) => each.name === name && volume in each.files);
    const missing = point?.isTaken === true ? point.volumes.find((v) => !isTaken(v)) : undefined;
    if (missing !== undefined) {
      this.#fail(`deployment ${number} goes on, but no host has its point of volume ${missing}`);
    }
  }

  #checkData({ data }: Deployment): void {
    for (const { volume, atMs } of data?.phase === "done" ? data.points : []) {
      const point = pointsOn(this.#ledger.hosts).find(
        (each) => each.atMs === atMs && volume in each.files,
      );
      this.expectArrival(volume, data?.moveId ?? "", point?.files[volume]?.content);
    }
  }
}

/** The points of all stores. */
export function pointsOn(hosts: readonly SimulatedHost[]) {
  return hosts
    .flatMap(({ tasks }) => [...tasks.volumes.stores.copies.values()])
    .flatMap((copy) => [...(copy.earlier ?? []), copy]);
}
