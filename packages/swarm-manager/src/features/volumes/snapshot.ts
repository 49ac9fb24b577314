import { hostnameOf, TaskAccessError } from "@waggle/swarm-state";
import type {
  Node,
  UnpackOptions,
  VolumeAccess,
  VolumeCopies,
  VolumeStore,
} from "@waggle/swarm-state";
import { copyVolumes, messageOf, stagingVolumeName } from "@waggle/swarm-state/internal";
import { type ExportContext, type ExportedVolume, ExportError } from "./export-context.ts";
import { EXPORT_NODES_MAX } from "./limits.ts";
import { offersCopies } from "./nodes.ts";

/** The node that has the volumes. */
interface Source {
  readonly node: Node;
  /** The copy operations of the source. A recovery point offers only `changes`. */
  readonly copies: Pick<VolumeCopies, "changes"> & Partial<Pick<VolumeCopies, "copyHere">>;
}

interface SnapshotRequest {
  readonly names: readonly string[];
  readonly maxPauseMs: number;
}

/** A copy store or staging volume that an export may have created. */
interface Leftover {
  readonly node: Node;
  remove(access: VolumeAccess): Promise<void>;
}

/** A copy of some volumes from one instant, for one export. Call {@link remove} in the end. */
export class ExportSnapshot {
  readonly #context: ExportContext;
  readonly #leftovers: Leftover[] = [];

  constructor(context: ExportContext) {
    this.#context = context;
  }

  /**
   * Copies the volumes into a copy store on their own node. If that node is full, it tries others.
   * @throws ExportError
   */
  async take(source: Source, request: SnapshotRequest): Promise<VolumeStore> {
    const errors: unknown[] = [];
    for (const node of await this.#candidates(source.node)) {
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
    if (copies === undefined || files === undefined) {
      throw new ExportError("conflict", `node ${hostnameOf(node)} cannot read its copy`);
    }
    const stages = names.map((name) => ({ name, moveId: context.newId(), attempt: 0 }));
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
    for (const leftover of this.#leftovers.splice(0)) {
      try {
        await leftover.remove(await this.#context.openForCleanup(leftover.node));
      } catch {
        // The node itself deletes what is left after a day.
      }
    }
  }

  /** The nodes to try for the store: the node of the volumes, then managers, then workers. */
  async #candidates(home: Node): Promise<Node[]> {
    const nodes = (await this.#context.control.listNodes()).map(({ node }) => node);
    const others = nodes.filter(
      (node) => node.id !== home.id && node.status.state === "ready" && offersCopies(node),
    );
    const managers = others.filter(({ spec }) => spec.role === "manager");
    const workers = others.filter(({ spec }) => spec.role !== "manager");
    return [home, ...managers, ...workers].slice(0, EXPORT_NODES_MAX);
  }

  async #copyTo(node: Node, source: Source, wanted: SnapshotRequest): Promise<VolumeStore> {
    const context = this.#context;
    const storeId = context.newId();
    const request = { ...wanted, storeId, isTemporary: true, isThorough: false };
    const progress = (): void => context.progress(`making a copy on node ${hostnameOf(node)}`);
    this.#leftovers.push({ node, remove: async ({ copies }) => copies?.remove(storeId) });
    progress();
    if (node === source.node && source.copies.copyHere !== undefined) {
      await source.copies.copyHere(request, progress);
    } else {
      const { copies: target } = (await context.open(node.id)).access;
      if (target === undefined) {
        throw new ExportError("conflict", `node ${hostnameOf(node)} cannot keep a copy`);
      }
      await copyVolumes({ source: source.copies, target }, request, progress);
    }
    return { nodeId: node.id, storeId };
  }
}

function noConsistentCopy(names: readonly string[], errors: readonly unknown[]): ExportError {
  const pauseAdvice = errors.some(isPauseTooShort) ? " --max-pause allows a longer pause." : "";
  return new ExportError(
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
