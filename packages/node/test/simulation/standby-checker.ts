import type { ChangeEvent, View, Volume } from "@waggle/swarm-state";
import { STANDBY_EVERY_LABEL } from "@waggle/swarm-state/internal";
import type { SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";
import type { DataLedger } from "./data-ledger.ts";

/**
 * Checks what standby copies and failovers promise, against the stores and volumes of the hosts.
 */
export class StandbyChecker {
  readonly #ledger: DataLedger;
  readonly #fail: (text: string) => void;
  readonly #volumes = new Map<string, Volume>();
  /** By volume: the content of its store when the copy was recorded. */
  readonly #shown = new Map<string, string>();
  /**
   * By volume: what restores have brought since that record. A later copy builds on one of these.
   */
  readonly #restored = new Map<string, string[]>();
  /** The data that a failover or a restore has replaced. They stay on their host. */
  #left: { readonly host: SimulatedHost; readonly name: string; readonly text: string }[] = [];
  #index = 0;
  /** A state that a recovery brings back can name stores that were deleted since. */
  isOutdated = false;
  failovers = 0;
  restores = 0;

  constructor(ledger: DataLedger, fail: (text: string) => void) {
    this.#ledger = ledger;
    this.#fail = fail;
  }

  onApplied({ index, changes }: ChangeEvent): void {
    if (index <= this.#index || this.isOutdated) return;
    this.#index = index;
    for (const { type, object } of changes) {
      if (object.kind !== "volume") continue;
      const before = this.#volumes.get(object.name);
      if (type === "delete") this.#volumes.delete(object.name);
      else this.#volumes.set(object.name, object);
      if (before !== undefined) this.#follow(before, object);
    }
    if (changes.some(({ object }) => object.kind === "volume")) this.check();
  }

  /** Each recorded copy is whole, and the former hosts have their later data. */
  check(): void {
    for (const volume of this.isOutdated ? [] : this.#volumes.values()) {
      const { name, standby: { copy } = {} } = volume;
      if (copy === undefined || this.#hostOf(copy.nodeId) === undefined) continue;
      const files = this.#filesOf(volume);
      const texts = Object.entries(files).map(([each, { content }]) => [each, content] as const);
      if (files[name] === undefined || copy.isLost === true) {
        this.#fail(`the standby copy of ${name} has vanished`);
      } else if (!this.#ledger.isOneInstant(texts)) {
        this.#fail(`a standby copy shows several instants: ${texts.join(" ")}`);
      }
    }
    for (const { host, name, text } of this.isOutdated ? [] : this.#left) {
      if (
        ![...host.tasks.volumes.contents].some(
          ([each, found]) => each.startsWith(name) && found.startsWith(text),
        )
      ) {
        this.#fail(`${host.name} has lost the data "${text}" that were replaced in volume ${name}`);
      }
    }
  }

  /** Call it when a user deletes the old copies on this host. */
  forgetOldCopies(host: SimulatedHost): void {
    this.#left = this.#left.filter((each) => each.host !== host);
  }

  /** The volume whose copy is not as new as asked, although a host could keep it. */
  async findLate(swarm: SimulatedSwarm): Promise<string | undefined> {
    const { control, store } = swarm.leader!.manager!;
    // A host whose node was removed by force keeps its id.
    const usable = swarm.hosts.filter(
      ({ nodeId = "", tasks }) => store.view().get("node", nodeId) && !tasks.volumes.obstacle,
    );
    for (const { volume, standby, services } of await swarm.settle(control.listVolumes())) {
      const isPossible = usable.length > 1 && usable.some(({ nodeId }) => nodeId === volume.nodeId);
      const view = swarm.leader!.manager!.store.view();
      const isAsked = services.some((name) => asks(view, name));
      if (isAsked && standby?.state === "fresh" && this.#copyOf(volume)?.damage !== undefined) {
        return `the standby copy of ${volume.name} is still damaged`;
      }
      if (
        isAsked &&
        volume.isCreated &&
        standby?.state !== "local" &&
        standby?.state !== "fresh" &&
        (isPossible || !standby?.problem)
      ) {
        return `the standby of ${volume.name} is not fresh: ${JSON.stringify(standby)}`;
      }
    }
    return undefined;
  }

  #follow(before: Volume, volume: Volume): void {
    const { name, nodeId, move, standby } = volume;
    const isRestored = before.move?.restore !== undefined && volume.sinceMs !== before.sinceMs;
    const hasArrived = (nodeId !== before.nodeId || isRestored) && nodeId === before.move?.toNodeId;
    if (move?.replaces === true && move.restore === undefined) {
      this.#left = this.#left.filter(
        (each) => each.name !== name || each.host.nodeId !== move.toNodeId,
      );
    }
    if (standby?.copy !== undefined && standby.copy.atMs !== before.standby?.copy?.atMs) {
      this.#shown.set(name, this.#filesOf(volume)[name]?.content ?? "");
      this.#restored.delete(name);
    }
    if (hasArrived && isRestored) this.#noteRestore(before, volume);
    if (before.standby?.copy && !standby?.copy && standby?.settings && !hasArrived) {
      this.#fail(`volume ${name} has lost the record of its standby copy`);
    }
    if (!hasArrived || before.move.failover === undefined || !before.move.source) return;
    this.failovers += 1;
    const [found, shown = ""] = [
      this.#hostOf(nodeId)?.tasks.volumes.contents.get(name),
      this.#shown.get(name),
    ];
    const starts = [shown, ...(this.#restored.get(name) ?? [])];
    if (found !== undefined && !starts.some((start) => found.startsWith(start))) {
      this.#fail(`a failover of ${name} brought "${found}", but the copy had "${shown}"`);
    }
    const host = this.#hostOf(before.nodeId);
    const text = host?.tasks.volumes.contents.get(name);
    if (host !== undefined && text !== undefined) this.#left.push({ host, name, text });
  }

  /** The ledger must not have seen this entry yet. */
  #noteRestore(before: Volume, { name, nodeId }: Volume): void {
    this.restores += 1;
    const found = this.#hostOf(nodeId)?.tasks.volumes.contents.get(name) ?? "";
    this.#restored.set(name, [...(this.#restored.get(name) ?? []), found]);
    const host = this.#hostOf(before.nodeId);
    const isInDoubt = ![undefined, before.move?.id].includes(before.partialImportId);
    if (host !== undefined && !isInDoubt) {
      this.#left.push({ host, name, text: this.#ledger.textOf(name) });
    }
  }

  #copyOf({ standby: { copy } = {} }: Volume) {
    return this.#hostOf(copy?.nodeId)?.tasks.volumes.stores.copies.get(copy?.storeId ?? "");
  }

  #filesOf(volume: Volume) {
    return this.#copyOf(volume)?.files ?? {};
  }

  #hostOf(id: string | undefined): SimulatedHost | undefined {
    return this.#ledger.hosts.find(({ nodeId }) => nodeId === id);
  }
}

function asks(view: View, service: string): boolean {
  return view.byName("service", service)?.spec.labels[STANDBY_EVERY_LABEL] !== undefined;
}
