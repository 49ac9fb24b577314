import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, open, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { isServed } from "@waggle/node/host";
import { NodeError } from "../errors.ts";
import { isRunning, listProcesses } from "../processes/list-processes.ts";
import { waitFor } from "./wait-for.ts";

/** A node on a machine without systemd. */
export class DetachedNode {
  readonly logFile: string;
  readonly #pidFile: string;
  readonly #folder: string;

  /** @param folder - Has the releases. */
  constructor(folder: string, dataDirectory: string) {
    this.#folder = folder;
    this.logFile = join(dataDirectory, "node.log");
    this.#pidFile = join(dataDirectory, "node.pid");
  }

  /** The process, if it runs. After a reboot, another program may have the stored pid. */
  async find(): Promise<{ readonly pid: number; readonly command: string } | undefined> {
    const stored = Number(await readFile(this.#pidFile, "utf8").catch(() => ""));
    return (await listProcesses()).find(
      ({ pid, command }) =>
        pid === stored && command.includes(this.#folder) && command.includes("main.js run "),
    );
  }

  /** Its tasks continue. */
  async stop(): Promise<void> {
    const { pid } = (await this.find()) ?? {};
    if (pid === undefined) return;
    process.kill(pid, "SIGTERM");
    if (await waitFor(async () => ((await isRunning(pid)) ? undefined : true))) return;
    throw new NodeError(
      "unavailable",
      `the node (process ${pid}) does not stop. See ${this.logFile}.`,
    );
  }

  /** Resolves when the node serves its socket. */
  async start([file, ...args]: readonly [string, ...string[]], socket: string): Promise<void> {
    await mkdir(dirname(this.logFile), { recursive: true, mode: 0o700 });
    const log = await open(this.logFile, "a", 0o600);
    const child = spawn(file, args, { detached: true, stdio: ["ignore", log.fd, log.fd] });
    child.unref();
    await once(child, "spawn").finally(() => log.close());
    await writeFile(this.#pidFile, String(child.pid));
    const isUp = await waitFor(async () => {
      if (child.exitCode !== null || child.signalCode !== null) return false;
      return (await isServed(socket)) || undefined;
    });
    if (isUp === true) return;
    const last = (await readFile(this.logFile, "utf8")).trimEnd().split("\n").at(-1);
    throw new NodeError(
      "unavailable",
      `the node does not start. ${this.logFile} ends with: ${last}`,
    );
  }
}
