import { TaskAccessError } from "@waggle/swarm-state";
import type { VolumeAccess, VolumeCopy } from "@waggle/swarm-state";

/** Reading or writing one byte takes this long, so that a test can interrupt a small copy. */
const BYTE_MS = 100;

/** The volumes of one host. They survive its crashes. A volume's content is a text, which is also its archive. */
export class SimulatedVolumes {
  readonly contents: Map<string, string> = new Map<string, string>();
  readonly #copies = new Map<string, VolumeCopy>();

  /** `pause` lets virtual time pass. It does not resolve once the agent's process has ended. */
  access(pause: (ms: number) => Promise<void>): VolumeAccess {
    const { contents } = this;
    const remove = (name: string): void => {
      contents.delete(name);
      this.#copies.delete(name);
    };
    async function* read(name: string): AsyncGenerator<Uint8Array> {
      for (const byte of Buffer.from(contents.get(name) ?? "")) {
        await pause(BYTE_MS);
        yield Uint8Array.of(byte);
      }
    }
    return {
      inspect: async (name) => {
        await pause(BYTE_MS);
        const { moveId } = this.#copies.get(name) ?? {};
        return contents.has(name)
          ? { identity: "", isLocal: true, labels: {}, moveId, users: [] }
          : undefined;
      },
      read,
      write: async (name, archive, copy) => {
        const before = this.#copies.get(name);
        const mayReplace =
          before?.moveId === copy.moveId ? copy.attempt > before.attempt : copy.replaces;
        if (contents.has(name) && !mayReplace) throw new TaskAccessError("failed", "it exists");
        this.#copies.set(name, copy);
        contents.set(name, "");
        for await (const data of archive) {
          if (this.#copies.get(name) !== copy)
            throw new TaskAccessError("failed", "it was replaced");
          contents.set(name, `${contents.get(name)}${Buffer.from(data).toString()}`);
        }
      },
      async *checksums(name) {
        await pause(BYTE_MS * (contents.get(name)?.length ?? 0));
        yield `content: ${contents.get(name)}`;
      },
      discard: async (name, moveId) => {
        await pause(BYTE_MS);
        if (this.#copies.get(name)?.moveId === moveId) remove(name);
      },
    };
  }
}
