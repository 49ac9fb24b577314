import type { FolderVolume } from "@waggle/compose/stack";
import type { CliIo } from "../../../../apps/swarm-node/src/io/cli-io.ts";
import { FOLDER_COMPARED_ENTRIES_MAX } from "../../../../apps/swarm-node/src/limits.ts";
import { type DigestCache, openDigestCache } from "../artifacts/digest-cache.ts";
import { type Survey, surveyFolder } from "./survey.ts";

/** Notices folders whose files the volume did not get. This user's cache has the states that filled a volume, or were named. */
export class LocalChanges {
  readonly #io: CliIo;
  readonly #seen = new Map<string, string>();

  constructor(io: CliIo) {
    this.#io = io;
  }

  /** Notes the present state of a folder that fills its volume. */
  async note({ name, path }: FolderVolume): Promise<Survey | undefined> {
    const survey = await surveyFolder(path, this.#io.signal, FOLDER_COMPARED_ENTRIES_MAX);
    if (survey?.hasFiles !== true) return undefined;
    this.#seen.set(keyOf(name, survey.fingerprint), survey.fingerprint);
    return survey;
  }

  /** Prints a notice for each folder that is not in a known state. */
  async print(folders: readonly FolderVolume[]): Promise<void> {
    let cache: DigestCache | undefined;
    for (const folder of folders) {
      const { name, shown, path } = folder;
      const survey = await this.note(folder);
      if (survey === undefined) continue;
      cache ??= await openDigestCache(this.#io.env);
      if (cache.get(keyOf(name, survey.fingerprint)) !== undefined) continue;
      this.#io.err(
        `${shown} has changed, or did not fill the volume ${name} from this machine. Its files are not sent. To replace all data of the volume with them, run:\n` +
          `  ${survey.closed === undefined ? "" : "sudo "}tar --numeric-owner -C ${quoted(path)} -cf - . | swarm-node volume import ${name} --replace\n`,
      );
    }
  }

  /** Call it when the plan is applied. Never rejects. */
  async save(): Promise<void> {
    if (this.#seen.size === 0) return;
    // Opened only now, because the upload of images and folders also writes it.
    const cache = await openDigestCache(this.#io.env);
    for (const [key, fingerprint] of this.#seen)
      cache.set(key, { digest: `sha256:${fingerprint}`, size: 0 });
    await cache.save();
  }
}

function keyOf(volume: string, fingerprint: string): string {
  return `volume ${volume} ${fingerprint}`;
}

function quoted(path: string): string {
  return /^[\w./-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}
