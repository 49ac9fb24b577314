import type { RecordFiles } from "@waggle/swarm-agent";
import type { Random } from "@waggle/simkit";

interface RecordDiskOptions {
  readonly random: Random;
  /** Resolves after virtual time. */
  readonly sleep: (ms: number) => Promise<unknown>;
}

/** The disk for the records of one agent. It survives crashes; a write in flight is done or not. */
export class RecordDisk {
  readonly #options: RecordDiskOptions;
  readonly #files = new Map<string, string>();
  #process = 0;

  constructor(options: RecordDiskOptions) {
    this.#options = options;
  }

  /** The file system for the next process. Calls of earlier ones never end. */
  open(): RecordFiles {
    const process = (this.#process += 1);
    const act = async <T>(run: () => T): Promise<T> => {
      const { random, sleep } = this.#options;
      await sleep(random.range(0.1, 2));
      if (process !== this.#process) return new Promise<never>(() => undefined);
      return run();
    };
    return {
      makeFolder: () => act(() => undefined),
      list: (path) => act(() => [...new Set(this.#below(path))]),
      read: (path) =>
        act(() => {
          const content = this.#files.get(path);
          if (content !== undefined) return content;
          throw Object.assign(new Error(`ENOENT: no such file, open '${path}'`), {
            code: "ENOENT",
          });
        }),
      replace: (path, content) => act(() => void this.#files.set(path, content)),
      removeFolder: (path) =>
        act(() => {
          for (const name of this.#files.keys()) {
            if (name.startsWith(`${path}/`)) this.#files.delete(name);
          }
        }),
    };
  }

  wipe(): void {
    this.#process += 1;
    this.#files.clear();
  }

  #below(path: string): string[] {
    return [...this.#files.keys()].flatMap((name) => {
      const [first = ""] = name.slice(path.length + 1).split("/");
      return name.startsWith(`${path}/`) ? [first] : [];
    });
  }
}
