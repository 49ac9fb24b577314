import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { mkdir, open, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { waitFor } from "@waggle/client/internal";
import { isServed, type NodeError } from "@waggle/node/internal/host";
import { messageOf, unavailable } from "../errors.ts";
import { isRunning, listProcesses } from "../processes/list-processes.ts";
import { NODE_WAIT } from "./system.ts";

/** A node on a machine without systemd. */
export class DetachedNode {
  readonly logFile: string;
  readonly #pidFile: string;
  readonly #folder: string;

  /** @param folder - The folder that contains the releases. */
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

  /** Stops the node. Its tasks keep running. */
  async stop(): Promise<void> {
    const { pid } = (await this.find()) ?? {};
    if (pid === undefined) return;
    process.kill(pid, "SIGTERM");
    const hasStopped = async () => ((await isRunning(pid)) ? undefined : true);
    if (await waitFor(NODE_WAIT, hasStopped)) return;
    throw unavailable(`the node (process ${pid}) does not stop. See ${this.logFile}.`);
  }

  /** Resolves when the node serves its socket. */
  async start([file, ...args]: readonly [string, ...string[]], socket: string): Promise<void> {
    await mkdir(dirname(this.logFile), { recursive: true, mode: 0o700 });
    await using log = await open(this.logFile, "a", 0o600);
    const { size: start } = await log.stat();
    const child = spawn(file, args, { detached: true, stdio: ["ignore", log.fd, log.fd] });
    child.unref();
    try {
      await once(child, "spawn");
      await writeFile(this.#pidFile, String(child.pid));
    } catch (cause) {
      // Kill the child, because no later run would find it.
      if (child.pid !== undefined) child.kill();
      throw notStarted(messageOf(cause));
    }
    const isUp = await waitFor(NODE_WAIT, async () => {
      if (child.exitCode !== null || child.signalCode !== null) return false;
      return (await isServed(socket)) || undefined;
    });
    if (isUp === true) return;
    // Read only the new part of the log. It is never rotated, so the whole file may exceed the
    // maximum string length.
    const newOutput = await text(createReadStream(this.logFile, { start }));
    const last = newOutput.trimEnd().split("\n").at(-1);
    throw notStarted(
      last ? `${this.logFile} ends with: ${last}` : `it has written nothing to ${this.logFile}.`,
    );
  }
}

function notStarted(reason: string): NodeError {
  return unavailable(`the node does not start: ${reason}`);
}
