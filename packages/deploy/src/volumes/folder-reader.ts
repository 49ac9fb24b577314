import type { Client } from "@waggle/client";
import type { FolderVolume } from "@waggle/compose/stack";
import type { Deployment } from "../deployment.ts";
import { findLocalEngine } from "../images/engines.ts";
import {
  createHelperContainer,
  archiveFromHelper,
  removeHelperContainer,
  findWriters,
} from "./local-engine.ts";
import { packWithTar } from "./pack-with-tar.ts";
import type { FolderScan } from "./folder-scan.ts";

/**
 * The size of the archive's tail that is held back, which exceeds any tar trailer. It is sent only
 * once the archive is known to be complete, so a node rejects an incomplete one.
 */
const HELD_BYTES = 32 * 1024;

/**
 * Reads the folders that fill volumes: with tar, or through the Engine of this machine if this user
 * may not. The Engine also knows which containers write to a folder.
 */
export class FolderReader {
  readonly #project: string;
  readonly #deployment: Deployment;
  readonly #helperIds: string[] = [];
  readonly #closed = new AbortController();
  #engine: Promise<Client | undefined> | undefined;

  /** @param project - The folder of the project. */
  constructor(project: string, deployment: Deployment) {
    this.#project = project;
    this.#deployment = deployment;
  }

  /** Returns the size of the files. @throws Error if the folder cannot be copied now. */
  async measure(folder: FolderVolume, scan: FolderScan): Promise<number> {
    await this.#requireNoWriter(folder);
    if (scan.unreadable === undefined) return scan.bytes;
    let bytes = 0;
    for await (const part of await this.#pack(folder, scan)) bytes += part.length;
    return bytes;
  }

  /**
   * Streams a tar archive of the folder, including its root. The trailer is sent only if no running
   * container has the folder mounted writable, checked before and after packing.
   */
  async *read(folder: FolderVolume, scan: FolderScan): AsyncGenerator<Uint8Array> {
    await this.#requireNoWriter(folder);
    let held = Buffer.alloc(0);
    for await (const part of await this.#pack(folder, scan)) {
      const all = Buffer.concat([held, part]);
      held = all.subarray(-HELD_BYTES);
      if (all.length > HELD_BYTES) yield all.subarray(0, -HELD_BYTES);
    }
    await this.#requireNoWriter(folder);
    yield held;
  }

  async close(): Promise<void> {
    // Abort the downloads first, because the Engine cannot remove a container while archiving its
    // files.
    this.#closed.abort();
    const engine = await this.#engine;
    if (engine === undefined) return;
    for (const id of this.#helperIds) await removeHelperContainer(engine, id);
    engine.close();
  }

  async #pack(
    folder: FolderVolume,
    { unreadable }: FolderScan,
  ): Promise<AsyncIterable<Uint8Array>> {
    if (unreadable === undefined) return packWithTar(folder, this.#deployment);
    const engine = await this.#localEngine();
    if (engine !== undefined) return this.#packWithEngine(engine, folder);
    throw new Error(
      `you may not read ${unreadable}, and no Docker Engine of this machine answers that could. Start the Engine, or deploy as root` +
        (folder.file === undefined
          ? `. To leave this data behind, write \`x-folders: { ${folder.shown}: empty }\``
          : ""),
    );
  }

  async #packWithEngine(engine: Client, folder: FolderVolume): Promise<AsyncIterable<Uint8Array>> {
    const { signal, emit } = this.#deployment;
    const message = "reading through the Docker Engine of this machine";
    emit({ type: "notice", subject: folder.shown, message });
    const helperId = await createHelperContainer(engine, folder);
    this.#helperIds.push(helperId);
    return archiveFromHelper(engine, helperId, AbortSignal.any([signal, this.#closed.signal]));
  }

  async #requireNoWriter({ path, shown }: FolderVolume): Promise<void> {
    const engine = await this.#localEngine();
    const writers = engine === undefined ? [] : await findWriters(engine, path, this.#project);
    if (writers.length === 0) return;
    throw new Error(
      `the container ${writers.join(", ")} runs on this machine with ${shown} mounted, so a copy could be damaged.` +
        " Stop it, such as with `docker compose stop`, and deploy again",
    );
  }

  /**
   * Returns the Engine only if it runs on this machine. A remote one would have other files under
   * the same path.
   */
  #localEngine(): Promise<Client | undefined> {
    return (this.#engine ??= findLocalEngine(this.#deployment.env).then((engine) => {
      if (engine?.isOnThisMachine === true) return engine.api;
      engine?.api.close();
      return undefined;
    }));
  }
}
