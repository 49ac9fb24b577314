import { TaskAccessError } from "@waggle/swarm-state";
import type { HeldVolume, TemporaryHoldRequest, VolumePoints } from "@waggle/swarm-state";
import { bytesOf, DAMAGE, diskFull, fileOf, type StoredFiles } from "./stored-copy.ts";
import type { SimulatedStores, StoreHost } from "./volume-stores.ts";

/** Each byte of an archive takes this long. */
const BYTE_MS = 100;

/** The free space of a disk for which a test has set none. */
const DISK_BYTES = 100e9;

type Holds = Pick<VolumePoints, "space" | "holdTemporary" | "holdCopy" | "packHeld">;

/** What exports hold on one host. */
export class SimulatedHolds {
  readonly #stores: SimulatedStores;
  readonly #dropStage: (moveId: string) => void;
  readonly #temporary = new Set<TemporaryHoldRequest>();
  /** By the id of the hold. A store replaces its copy, so the held one stays as it is. */
  readonly #copies = new Map<string, StoredFiles>();

  constructor(stores: SimulatedStores, dropStage: (moveId: string) => void) {
    this.#stores = stores;
    this.#dropStage = dropStage;
  }

  /** Call it when the agent starts. */
  releaseAll(): void {
    for (const request of this.#temporary) this.#releaseTemporary(request);
    this.#copies.clear();
  }

  access(host: StoreHost): Holds {
    const stores = this.#stores;
    const freeBytes = (): number => (stores.isFull ? 0 : Math.min(stores.freeBytes, DISK_BYTES));
    return {
      space: async () => {
        await host.pause(0);
        if (this.#temporary.size > 0) return undefined;
        const sizes = [...host.contents.values()].map(({ length }) => length);
        for (const { files } of stores.copies.values()) sizes.push(bytesOf(files));
        return { freeBytes: freeBytes(), usedBytes: sizes.reduce((sum, size) => sum + size, 0) };
      },
      holdTemporary: async (request) => {
        host.requireUsable();
        await host.pause(0);
        if ((request.bytes ?? 0) > freeBytes()) throw diskFull();
        this.#temporary.add(request);
        return { release: () => host.pause(0).then(() => this.#releaseTemporary(request)) };
      },
      holdCopy: async ({ storeId, holdId }) => {
        await host.pause(0);
        const copy = stores.copies.get(storeId);
        if (copy === undefined) throw new TaskAccessError("not-found", "it has no copy");
        if (copy.damage === "noticed") throw damaged();
        this.#copies.set(holdId, copy);
        return {
          atMs: copy.atMs,
          release: () => Promise.resolve(void this.#copies.delete(holdId)),
        };
      },
      packHeld: (request) => this.#pack(host, request),
    };
  }

  async *#pack(host: StoreHost, request: HeldVolume): AsyncGenerator<Uint8Array> {
    const copy = this.#requireHeld(request);
    for (const byte of Buffer.from(fileOf(copy, request.name).content)) {
      await host.pause(BYTE_MS);
      this.#requireHeld(request);
      yield Uint8Array.of(byte);
    }
    if (copy.damage === undefined) return;
    const latest = this.#stores.copies.get(request.storeId);
    if (latest?.damage !== undefined) latest.damage = "noticed";
    throw damaged();
  }

  #requireHeld({ storeId, holdId }: HeldVolume): StoredFiles {
    const copy = this.#copies.get(holdId);
    const isUnpacked = this.#stores.copies.get(storeId)?.base === "";
    if (copy !== undefined && this.#stores.copies.has(storeId) && !isUnpacked) return copy;
    throw new TaskAccessError("unavailable", "the standby copy is no longer kept for this export");
  }

  #releaseTemporary(request: TemporaryHoldRequest): void {
    this.#temporary.delete(request);
    for (const moveId of request.moveIds) this.#dropStage(moveId);
    this.#stores.copies.delete(request.storeId);
  }
}

function damaged(): TaskAccessError {
  const message = `the standby copy is damaged: ${DAMAGE}`;
  return new TaskAccessError("unavailable", message, { reason: "damaged" });
}
