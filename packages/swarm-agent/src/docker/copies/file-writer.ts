import { constants, type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import type { Change } from "./records.ts";

/** A record that changes a content. */
export type Write = Extract<Change, { type: "blocks" | "file" }>;

/** Writes contents into a folder, where each has its number as its name. Repeating the writes gives the same result. */
export class FileWriter {
  readonly #folder: string;
  #last: { readonly file: number; readonly handle: FileHandle } | undefined;

  constructor(folder: string) {
    this.#folder = folder;
  }

  async write(change: Write): Promise<void> {
    const { file } = change;
    if (this.#last?.file !== file) {
      await this.close();
      // The number comes from another node.
      const path = join(this.#folder, file.toFixed());
      this.#last = {
        file,
        handle: await open(path, constants.O_WRONLY | constants.O_CREAT, 0o600),
      };
    }
    const { handle } = this.#last;
    if (change.type === "file") return handle.truncate(change.size);
    for (let done = 0; done < change.data.length;)
      done += (await handle.write(change.data, done, undefined, change.at + done)).bytesWritten;
  }

  async close(): Promise<void> {
    const last = this.#last;
    this.#last = undefined;
    await last?.handle.close();
  }
}
