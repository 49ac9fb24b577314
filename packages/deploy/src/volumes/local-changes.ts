import type { FolderVolume } from "@waggle/compose/stack";
import { type DigestCache, openDigestCache } from "../artifacts/digest-cache.ts";
import type { Deployment } from "../deployment.ts";
import { FOLDER_COMPARED_ENTRIES_MAX } from "../limits.ts";
import { type FolderScan, scanFolder } from "./folder-scan.ts";

/**
 * Detects folders whose files the volume did not get. This user's cache remembers each state of a
 * folder that has filled a volume, or that a deployment has reported.
 */
export class LocalChanges {
  readonly #deployment: Deployment;
  readonly #seen = new Map<string, string>();

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  /** Records the current state of a folder that seeds its volume. */
  async record({ name, path }: FolderVolume): Promise<FolderScan | undefined> {
    const scan = await scanFolder(path, this.#deployment.signal, FOLDER_COMPARED_ENTRIES_MAX);
    if (scan?.hasFiles !== true) return undefined;
    this.#seen.set(keyOf(name, scan.fingerprint), scan.fingerprint);
    return scan;
  }

  /** Reports each folder that is not in a known state. */
  async report(folders: readonly FolderVolume[]): Promise<void> {
    let cache: DigestCache | undefined;
    for (const folder of folders) {
      const scan = await this.record(folder);
      if (scan === undefined) continue;
      cache ??= await openDigestCache(this.#deployment.env);
      if (cache.get(keyOf(folder.name, scan.fingerprint)) !== undefined) continue;
      this.#deployment.emit({
        type: "folder-changed",
        folder,
        needsRoot: scan.unreadable !== undefined,
      });
    }
  }

  /** Saves the recorded states. Call it once the plan is applied. Never rejects. */
  async save(): Promise<void> {
    if (this.#seen.size === 0) return;
    // Opened only now, because the upload of images and folders also writes it.
    const cache = await openDigestCache(this.#deployment.env);
    for (const [key, fingerprint] of this.#seen) {
      cache.set(key, { digest: `sha256:${fingerprint}`, size: 0 });
    }
    await cache.save();
  }
}

function keyOf(volume: string, fingerprint: string): string {
  return `volume ${volume} ${fingerprint}`;
}
