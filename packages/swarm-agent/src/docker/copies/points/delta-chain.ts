import { createHash } from "node:crypto";
import { readdir, rm, stat, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import type { StoreHistory, VolumePoint } from "@waggle/swarm-state";
import { ignoreCodes, ignoreMissing, pathExists } from "../../../system/files.ts";
import { readSummary, type CopySummary } from "../manifest.ts";
import { readCopyStatus } from "../copy-status.ts";

const POINTS_FOLDER = "points";
/** An empty marker file. Its modification time records when recovery points were last evicted. */
const EVICTION_MARKER_FILE = "gave-up";
/** Suffix of the empty file that marks a delta as damaged. */
const DAMAGED = ".damaged";

/** A recovery point, with the reverse delta that rebuilds it from the next newer one. */
export interface DeltaLink {
  readonly summary: CopySummary;
  readonly path: string;
  readonly bytes: number;
}

/**
 * The recovery points of a copy store, as a chain of reverse deltas. Each delta is named after the
 * copy that it applies to, and begins with the summary of the older copy that it rebuilds. No index
 * is needed: a delta takes effect when its copy is committed, and deleting the oldest delta drops
 * the oldest point. Deltas that are unreachable from the current copy are orphans.
 */
export class DeltaChain {
  readonly folder: string;
  readonly #storeFolder: string;

  constructor(storeFolder: string) {
    this.#storeFolder = storeFolder;
    this.folder = join(storeFolder, POINTS_FOLDER);
  }

  /** The path of the reverse delta that applies to this copy. */
  pathFrom({ id }: Pick<CopySummary, "id">): string {
    // Hash the id, because it comes from another node and may not be a safe file name.
    return join(this.folder, hashOf(id).slice(0, 32));
  }

  /** Reads the chain, newest first. */
  async links(): Promise<DeltaLink[]> {
    const links = new Map<string, DeltaLink>();
    let later = await readSummary(join(this.#storeFolder, "manifest"));
    while (later !== undefined && !links.has(later.id)) {
      const path = this.pathFrom(later);
      const [summary, stats] = await Promise.all([readSummary(path), statIfExists(path)]);
      if (summary !== undefined) links.set(later.id, { summary, path, bytes: stats?.size ?? 0 });
      later = summary;
    }
    return [...links.values()];
  }

  /**
   * Lists the recovery points. Reads only the start of each file, and changes nothing. So it needs
   * neither the store's lock nor a thread.
   */
  async history(): Promise<StoreHistory | undefined> {
    const manifest = join(this.#storeFolder, "manifest");
    const latest = await readSummary(manifest);
    if (latest === undefined) return undefined;
    // Absent in data from before 0.12.0; see the fixture `volumes-8d65ee9.tgz`.
    const { atMs = (await stat(manifest)).mtimeMs } = latest;
    const status = await readCopyStatus(this.#storeFolder, latest.id);
    const points = [pointOf({ ...latest, atMs }, latest.bytes, status?.damage)];
    let damage: string | undefined;
    for (const { summary, path, bytes } of await this.links()) {
      if (await this.isDamaged({ path })) damage = "some of its blocks may be damaged";
      // A copy may have been committed since the first read.
      if (summary.id !== latest.id) points.push(pointOf(summary, bytes, damage));
    }
    const gaveUpAtMs = (await statIfExists(join(this.folder, EVICTION_MARKER_FILE)))?.mtimeMs;
    const names = latest.volumes.map(({ name }) => name);
    return { names, changedAtMs: latest.changedAtMs, points: points.reverse(), gaveUpAtMs };
  }

  isDamaged({ path }: Pick<DeltaLink, "path">): Promise<boolean> {
    return pathExists(path + DAMAGED);
  }

  async markDamaged({ path }: Pick<DeltaLink, "path">): Promise<void> {
    await writeFile(path + DAMAGED, "");
  }

  /**
   * Deletes the oldest points, until that has freed `bytes`. Deletes nothing and resolves to false
   * if deleting all would not free enough.
   */
  async reclaimSpace(bytes: number): Promise<boolean> {
    const oldestFirst = (await this.links()).reverse();
    if (oldestFirst.reduce((sum, link) => sum + link.bytes, 0) < bytes) return false;
    let freed = 0;
    for (const link of oldestFirst) {
      if (freed >= bytes) break;
      await rm(link.path);
      freed += link.bytes;
    }
    await this.recordEviction();
    return true;
  }

  /**
   * Records that recovery points were evicted. Best effort: the disk may still be full, and a copy
   * store without points lacks the folder.
   */
  async recordEviction(): Promise<void> {
    await writeFile(join(this.folder, EVICTION_MARKER_FILE), "").catch(
      ignoreCodes("ENOSPC", "EDQUOT", "ENOENT"),
    );
  }

  /** Deletes orphaned deltas. Call it only while no copy is being received. */
  async removeOrphans(): Promise<void> {
    const names = (await readdir(this.folder).catch(ignoreMissing)) ?? [];
    // Without its manifest, the store cannot tell which files are orphans.
    if ((await readSummary(join(this.#storeFolder, "manifest"))) === undefined) return;
    const used = new Set((await this.links()).map(({ path }) => basename(path)));
    for (const name of names) {
      if (name !== EVICTION_MARKER_FILE && !used.has(basename(name, DAMAGED))) {
        await rm(join(this.folder, name), { force: true });
      }
    }
  }
}

/** The id by which users know a copy. */
export function pointIdOf({ id }: Pick<CopySummary, "id">): string {
  return hashOf(id).slice(0, 8);
}

function pointOf(summary: CopySummary, ownBytes: number, damage: string | undefined): VolumePoint {
  const { atMs = 0, name, origin, moment, bytes } = summary;
  return { id: pointIdOf(summary), atMs, name, origin, moment, bytes, ownBytes, damage };
}

function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}

function statIfExists(path: string) {
  return stat(path).catch(ignoreMissing);
}
