import type {
  Node,
  PointRequest,
  Volume,
  VolumeAccess,
  VolumeFacts,
  VolumeStore,
} from "@waggle/swarm-state";
import { chooseCopyMethod, type CopyMethod, hostnameOf } from "@waggle/swarm-state/internal";
import type { FreshCopy } from "../../rules/fresh-copy.ts";
import { type ExportContext, type ExportedVolume, ExportError } from "./export-context.ts";
import { findOtherCopy, type OtherCopy } from "./export-source.ts";
import { findReadableStandby, readStandby } from "./export-standby.ts";
import { EXPORT_PAUSE_MS } from "./limits.ts";
import { ExportSnapshot, NoSpaceError } from "./snapshot.ts";
import { isInPlace } from "./moving.ts";

/** The options of a volume export. */
export interface ExportRequest {
  /** The volumes, which must be on one node. */
  readonly names: readonly string[];
  /**
   * How long containers may be paused. Default: as long as for the standby of the volumes, or else
   * 5 s.
   */
  readonly maxPauseMs?: number | undefined;
  /** Takes the files as they are, also while containers write to them. */
  readonly asIs: boolean;
  /** Takes the standby copy of a single volume if its node is down or removed. */
  readonly orStandby: boolean;
  /** Takes a fresh standby copy of the volumes if no node has space for a temporary copy. */
  readonly orFreshStandby?: boolean | undefined;
  /** For a single volume: takes this entry of its history. */
  readonly point?: string | undefined;
  /** For a single volume: takes the copy on this node, or else the standby copy there. */
  readonly nodeId?: string | undefined;
}

type WantedVolume = Pick<Volume, "name" | "isCreated" | "standby">;
type FoundVolume = VolumeFacts & { readonly name: string };

/**
 * Directs one export: it decides which node reads the volumes, and in which way. It changes nothing
 * in the state, so it runs on the manager that has got the request. Call {@link cleanUp} in the
 * end.
 *
 * Its methods throw `ExportError`, `TaskAccessError`, and the errors of the context.
 */
export class VolumeExport {
  readonly #context: ExportContext;
  readonly #snapshot: ExportSnapshot;

  constructor(context: ExportContext) {
    this.#context = context;
    this.#snapshot = new ExportSnapshot(context);
  }

  /** One volume with its files as they are. This makes no copy, so it needs no {@link cleanUp}. */
  async readAsIs(name: string): Promise<ExportedVolume> {
    const { nodeId } = await this.#requireExportable(name);
    const { node, access } = await this.#context.open(nodeId);
    const facts = await access.inspect(name);
    const method = await chooseCopyMethod(access, facts === undefined ? [] : [facts]);
    return { name, node, isConsistent: false, ...archiveOf(name, access, method) };
  }

  /**
   * Yields a consistent snapshot of the volumes, if their node can do that. The caller must read
   * each archive before it asks for the next.
   */
  async *readTogether(request: ExportRequest): AsyncGenerator<ExportedVolume, void> {
    const [name, ...others] = request.names;
    const other =
      name === undefined || others.length > 0
        ? undefined
        : await findOtherCopy(this.#context, name, request);
    if (name !== undefined && other !== undefined) {
      for await (const volume of this.#readOther(other, request)) yield { ...volume, name };
      return;
    }
    const volumes = await Promise.all(request.names.map((each) => this.#requireExportable(each)));
    const [first] = volumes;
    if (first === undefined) return;
    if (volumes.some(({ nodeId }) => nodeId !== first.nodeId)) {
      throw new ExportError("conflict", `volumes ${request.names.join(", ")} are not on one node`);
    }
    const findStandby = (names: readonly string[]) =>
      findReadableStandby(
        this.#context,
        volumes.filter((each) => names.includes(each.name)),
      );
    yield* this.#readFromNode(
      first.nodeId,
      volumes,
      request,
      request.orFreshStandby === true ? findStandby : undefined,
    );
  }

  /** Deletes what the export has left on nodes. Never rejects. */
  cleanUp(): Promise<void> {
    return this.#snapshot.remove();
  }

  async *#readOther(copy: OtherCopy, request: ExportRequest): AsyncGenerator<ExportedVolume, void> {
    const { nodeId, name, store } = copy;
    if (store === undefined) {
      yield* this.#readFromNode(nodeId, [{ name, isCreated: true }], request);
      return;
    }
    const { storeId, pointId, atMs, isAskedFor } = store;
    const time = isAskedFor ? { pointAtMs: atMs } : { standbyAtMs: atMs };
    const volumes =
      pointId === undefined
        ? this.#snapshot.read({ nodeId, storeId }, [name], { check: "all" })
        : this.#snapshot.read(await this.#copyPoint(nodeId, { storeId, pointId, name }), [name]);
    for await (const volume of volumes) yield { ...volume, ...time };
  }

  async #copyPoint(nodeId: string, point: PointRequest): Promise<VolumeStore> {
    const {
      node,
      access: { points },
    } = await this.#context.open(nodeId);
    const copies = { changes: () => points.read(point) };
    return this.#snapshot.take({ node, copies }, { names: [point.name], maxPauseMs: 0 });
  }

  async *#readFromNode(
    nodeId: string,
    volumes: readonly WantedVolume[],
    request: ExportRequest,
    findStandby?: (names: readonly string[]) => Promise<FreshCopy | undefined>,
  ): AsyncGenerator<ExportedVolume, void> {
    const { node, access } = await this.#context.open(nodeId);
    const found = await inspectAll(node, access, volumes);
    const names = found.map(({ name }) => name);
    const method = await chooseCopyMethod(access, found);
    const isInUse = found.some(({ users }) => users.length > 0);

    if (isInUse && !request.asIs && method.name === "changes") {
      const maxPauseMs = request.maxPauseMs ?? defaultPauseMs(volumes);
      const standby = await findStandby?.(names);
      const wanted = { names, maxPauseMs, bytes: standby?.bytes };
      try {
        const store = await this.#snapshot.take({ node, copies: method.copies }, wanted);
        yield* this.#snapshot.read(store, names);
      } catch (error) {
        if (standby === undefined || !(error instanceof NoSpaceError)) throw error;
        yield* readStandby(this.#context, standby, names);
      }
      return;
    }

    for (const name of names) {
      yield { name, node, isConsistent: !isInUse, ...archiveOf(name, access, method) };
    }
    if (!isInUse && !request.asIs) await requireStillUnused(access, names);
  }

  async #requireExportable(name: string): Promise<Volume> {
    const { volume } = await this.#context.control.getVolume(name);
    if (volume.nodeId !== "" && !isInPlace(volume)) return volume;
    throw new ExportError("conflict", `volume ${name} was released, or is being imported`);
  }
}

/** Inspects the volumes, and omits those that no task has created yet. */
async function inspectAll(
  node: Node,
  access: VolumeAccess,
  volumes: readonly WantedVolume[],
): Promise<FoundVolume[]> {
  const found: FoundVolume[] = [];
  for (const { name, isCreated } of volumes) {
    const facts = await access.inspect(name);
    if (facts !== undefined) found.push({ ...facts, name });
    else if (isCreated) {
      throw new ExportError(
        "not-found",
        `volume ${name} has vanished from node ${hostnameOf(node)}`,
      );
    }
  }
  return found;
}

function archiveOf(
  name: string,
  access: VolumeAccess,
  method: CopyMethod,
): Pick<ExportedVolume, "archive" | "engineReason"> {
  if (method.name === "engine") return { archive: access.read(name), engineReason: method.reason };
  return { archive: method.files.pack(name) };
}

/**
 * Throws if a container started while unused volumes were read, because their archives may then be
 * inconsistent.
 */
async function requireStillUnused(access: VolumeAccess, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const facts = await access.inspect(name);
    const isUnused = facts?.users.length === 0;
    if (!isUnused) {
      throw new ExportError("conflict", `a container has started with volume ${name}. Try again.`);
    }
  }
}

function defaultPauseMs(volumes: readonly WantedVolume[]): number {
  const [settings] = volumes.flatMap(({ standby }) => standby?.settings ?? []);
  return Math.floor(settings?.maxPauseMs ?? EXPORT_PAUSE_MS);
}
