import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";

export interface OpenSsl {
  /** Runs `openssl` in the folder and returns its output. */
  run(...args: readonly string[]): string;
  /** Writes a file into the folder and returns its name. */
  write(name: string, text: string): string;
}

/** Gives the tests of a file the program `openssl` and a folder. */
export function useOpenSsl(): OpenSsl {
  const cwd = mkdtempSync(join(tmpdir(), "waggle-openssl-"));
  afterAll(() => rmSync(cwd, { recursive: true }));
  return {
    run: (...args) =>
      execFileSync("openssl", args, { cwd, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] }),
    write: (name, text) => {
      writeFileSync(join(cwd, name), text);
      return name;
    },
  };
}
