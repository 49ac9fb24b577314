import { randomBytes } from "node:crypto";
import { appendFileSync, cpSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Subject } from "./subject.ts";

/** Files that the subjects deploy, export and copy. */
export interface Input extends Pick<Subject, "name" | "unit" | "size"> {
  readonly write: (folder: string, size: number) => void;
}

const PACKAGES = resolve(import.meta.dirname, "../../../node_modules/.pnpm");

/** The packages of this repository. Ten times the size repeats the same ones in ten workspaces. */
const modules: Input = {
  name: "modules",
  unit: "packages",
  size: 60,
  write(folder, size) {
    // Ten copies of Node itself would exceed the size limit of a bundle.
    const isLibrary = (name: string): boolean => name.includes("@") && !name.startsWith("node-");
    const all = readdirSync(PACKAGES).filter(isLibrary);
    const sample = all.sort().filter((_, at) => at % Math.floor(all.length / modules.size) === 0);
    for (let at = 0; at < size; at++) {
      const name = sample[at % modules.size]!;
      const own = name.replace(/(?<=.)@.*/, "").replace("+", "/");
      const workspace = join(folder, `workspace${Math.floor(at / modules.size)}`);
      cpSync(join(PACKAGES, name, "node_modules", own), join(workspace, "node_modules", own), {
        recursive: true,
        dereference: true,
      });
    }
  },
};

/** Files of 1 to 10 kB that do not compress, all in one folder. */
const uploads: Input = {
  name: "uploads",
  unit: "files",
  size: 5_000,
  write(folder, size) {
    mkdirSync(join(folder, "uploads"));
    for (let at = 0; at < size; at++) {
      const name = `${randomBytes(16).toString("hex")}.jpg`;
      writeFileSync(join(folder, "uploads", name), randomBytes(1_000 * (1 + (at % 10))));
    }
  },
};

const large: Input = {
  name: "large",
  unit: "MB",
  size: 50,
  write(folder, size) {
    for (let at = 0; at < size; at++) appendFileSync(join(folder, "model.bin"), randomBytes(1e6));
  },
};

export const inputs: readonly Input[] = [modules, uploads, large];
