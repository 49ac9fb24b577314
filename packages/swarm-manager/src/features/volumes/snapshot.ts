import { TaskAccessError } from "@waggle/swarm-state";
import type {
  Node,
  StoreHold,
  UnpackOptions,
  VolumeAccess,
  VolumeCopies,
  VolumeStore,
} from "@waggle/swarm-state";
import {
  copyVolumes,
  hostnameOf,
  messageOf,
  stagingVolumeName,
} from "@waggle/swarm-state/internal";
import { temporaryCopyNodes } from "../../rules/temporary-copies.ts";
import { type ExportContext, type ExportedVolume, ExportError } from "./export-context.ts";

/** The node that has the volumes. */
interface Source {
  readonly node: Node;
  /** The copy operations of the source. A recovery point offers only `changes`. */
  readonly copies: Pick<VolumeCopies, "changes"> & Partial<Pick<VolumeCopies, "copyHere">>;
}

interface SnapshotRequest {
  readonly names: readonly string[];
  readonly maxPauseMs: number;
  /**
   * The size of the copy, if the export has an alternative to it. A node then takes it only if that
   * leaves the space that standby copies need.
   */
  readonly bytes?: number | undefined;
}

/** No copy was possible, because the node of the volumes lacks the space for it. */
export class NoSpaceError extends ExportError {}

/** A copy store or staging volume that an export may have created. */
interface Leftover {
  readonly node: Node;
  remove(access: VolumeAccess): Promise<void>;
}

/** A copy of some volumes from one instant, for one export. Call {@link remove} in the end. */
export class ExportSnapshot {
  readonly #context: ExportContext;
  readonly #leftovers: Leftover[] = [];
  readonly #holds: StoreHold[] = [];
  /** The move id of each volume's staging volume. */
  readonly #moveIds = new Map<string, string>();

  constructor(context: ExportContext) {
    this.#context = context;
  }

  /**
   * Copies the volumes into a copy store on their own node. If that node is full, it tries others.
   * @throws ExportError
   */
  async take(source: Source, request: SnapshotRequest): Promise<VolumeStore> {
    const errors: unknown[] = [];
    const nodes = (await this.#context.control.listNodes()).map(({ node }) => node);
    for (const node of temporaryCopyNodes(source.node, nodes)) {
      try {
        return await this.#copyTo(node, source, request);
      } catch (error) {
        errors.push(error);
        const wouldFailElsewhere = node === source.node && !isDiskFull(error);
        if (wouldFailElsewhere) break;
        // The source needs some disk space too.
        await this.remove();
      }
    }
    if (source.copies.copyHere !== undefined) throw noConsistentCopy(request.names, errors);
    throw new ExportError(
      "conflict",
      `the point cannot be read: ${causesOf(errors)}. Nothing changed.`,
    );
  }

  /**
   * Yields the volumes in a copy store. It can be one that {@link take} has made, or that of a
   * standby.
   */
  async *read(
    { nodeId, storeId }: VolumeStore,
    names: readonly string[],
    options?: UnpackOptions,
  ): AsyncGenerator<ExportedVolume, void> {
    const context = this.#context;
    const { node, access } = await context.open(nodeId);
    const { copies, files } = access;
    const stages = names.map((name) => ({ name, moveId: this.#moveIdOf(name), attempt: 0 }));
    for (const { moveId } of stages) {
      this.#leftovers.push({
        node,
        remove: (later) => later.discard(stagingVolumeName(moveId), moveId),
      });
    }
    await copies.unpack(storeId, stages, () => context.progress("preparing the files"), options);
    for (const { name, moveId } of stages) {
      yield { name, node, isConsistent: true, archive: files.pack(stagingVolumeName(moveId)) };
    }
  }

  /** Deletes the copy, also after the client has gone. Never rejects. */
  async remove(): Promise<void> {
    for (const leftover of this.#leftovers.splice(0).reverse()) {
      try {
        await leftover.remove(await this.#context.openForCleanup(leftover.node));
      } catch {
        // The node itself deletes what is left when the hold ends, or else after a day.
      }
    }
    for (const hold of this.#holds.splice(0)) await hold.release();
  }

  #moveIdOf(name: string): string {
    return this.#moveIds.getOrInsertComputed(name, () => this.#context.newId());
  }

  async #copyTo(
    node: Node,
    source: Source,
    { bytes, ...wanted }: SnapshotRequest,
  ): Promise<VolumeStore> {
    const context = this.#context;
    const storeId = context.newId();
    const request = { ...wanted, storeId, isTemporary: true, isThorough: false };
    const progress = (): void => context.progress(`making a copy on node ${hostnameOf(node)}`);
    this.#leftovers.push({ node, remove: ({ copies }) => copies.remove(storeId) });
    progress();
    const { copies: target, points } = (await context.open(node.id)).access;
    const moveIds = wanted.names.map((name) => this.#moveIdOf(name));
    this.#holds.push(await points.holdTemporary({ storeId, moveIds, bytes }, progress));
    if (node === source.node && source.copies.copyHere !== undefined) {
      await source.copies.copyHere(request, progress);
    } else {
      await copyVolumes({ source: source.copies, target }, request, progress);
    }
    return { nodeId: node.id, storeId };
  }
}

function noConsistentCopy(names: readonly string[], errors: readonly unknown[]): ExportError {
  const pauseAdvice = errors.some(isPauseTooShort) ? " --max-pause allows a longer pause." : "";
  const Refusal = isDiskFull(errors[0]) ? NoSpaceError : ExportError;
  return new Refusal(
    "conflict",
    `no consistent copy of ${names.join(", ")} is possible: ${causesOf(errors)}. Nothing changed.${pauseAdvice}` +
      " --as-is takes the files as they are, which is no backup of a running database.",
  );
}

function causesOf(errors: readonly unknown[]): string {
  return [...new Set(errors.map((error) => messageOf(error).replace(/\.$/, "")))].join("; ");
}

function isDiskFull(error: unknown): boolean {
  return error instanceof TaskAccessError && error.reason === "disk-full";
}

function isPauseTooShort(error: unknown): boolean {
  return error instanceof TaskAccessError && error.reason === "pause-too-short";
}
