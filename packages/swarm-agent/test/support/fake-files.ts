import { join, relative } from "node:path/posix";
import type { RecordFiles } from "../../src/index.ts";

/** In-memory files whose operations complete immediately. */
export class FakeFiles implements RecordFiles {
  texts = new Map<string, string>();
  /** Characters of all writes. */
  written = 0;
  fault: "full" | "hangs" | undefined;
  afterChange: (() => unknown) | undefined;

  copy(): FakeFiles {
    return Object.assign(new FakeFiles(), { texts: new Map(this.texts) });
  }

  contains(part: string): boolean {
    return [...this.texts.values()].some((text) => text.includes(part));
  }

  makeFolder(): Promise<void> {
    return Promise.resolve();
  }

  list(folder: string): Promise<readonly string[]> {
    const names = this.#pathsIn(folder).map((path) => relative(folder, path).replace(/\/.*/, ""));
    return Promise.resolve([...new Set(names)]);
  }

  read(path: string): Promise<string> {
    const text = this.texts.get(path);
    if (text !== undefined) return Promise.resolve(text);
    return Promise.reject(Object.assign(new Error("no such file"), { code: "ENOENT" }));
  }

  async replace(path: string, text: string): Promise<void> {
    if (this.fault === "hangs") await new Promise(() => undefined);
    if (this.fault === "full") throw new Error("no space left on device");
    this.texts.set(path, text);
    this.written += text.length;
    this.afterChange?.();
  }

  removeFolder(folder: string): Promise<void> {
    for (const path of this.#pathsIn(folder)) {
      this.texts.delete(path);
      this.afterChange?.();
    }
    return Promise.resolve();
  }

  #pathsIn(folder: string): string[] {
    return [...this.texts.keys()].filter((path) => path.startsWith(join(folder, "/")));
  }
}
