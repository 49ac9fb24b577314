import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { StandbyCopyJson } from "@waggle/client";
import { readProc, statusOf } from "../../support/processes.ts";
import { volumeFolder } from "../../support/stores.ts";
import type { Site } from "./site.ts";

const FILES_PER_FOLDER = 250;
/** Changes one file ten times a second, while the flag exists. */
const WRITER = `while :; do [ -e /tmp/busy ] && date >/var/lib/postgresql/data/0/0; sleep 0.1; done`;
/** A copy reads files again until their times are two seconds old. */
const SETTLE_MS = 2_500;

/** One copy, and what it has cost the source's and the standby's node together. */
export interface CycleCost {
  readonly cpuMs: number;
  /** What they have written to their disks. */
  readonly bytes: number;
  readonly pauseMs: number;
}

/** A service whose volume has many small files. */
export class Uploads {
  readonly name: string;
  readonly #site: Site;
  readonly #container: string;

  private constructor(site: Site, name: string, container: string) {
    this.#site = site;
    this.name = name;
    this.#container = container;
  }

  static async start(site: Site, files: number): Promise<Uploads> {
    const [name, source] = [`uploads-${files}`, site.worker("plain")];
    const container = await site.run(name, source, { Args: ["sh", "-c", WRITER] });
    for (let number = 0; number < files; number += 1) {
      const folder = join(
        volumeFolder(source.host, name),
        `${Math.floor(number / FILES_PER_FOLDER)}`,
      );
      if (number % FILES_PER_FOLDER === 0) mkdirSync(folder);
      writeFileSync(join(folder, String(number)), `${number}\n`.repeat(200));
      // The connections to the swarm need the event loop.
      if (number % 5_000 === 0) await sleep(0);
    }
    await sleep(SETTLE_MS);
    return new Uploads(site, name, container);
  }

  /** Starts or ends the changes of one file, and makes a copy that has all earlier ones. */
  async setBusy(isBusy: boolean): Promise<void> {
    const command = isBusy ? ["touch", "/tmp/busy"] : ["rm", "-f", "/tmp/busy"];
    await this.#site.worker("plain").host.docker(["exec", this.#container, ...command]);
    await sleep(SETTLE_MS);
    await this.cycle();
  }

  /** Includes what the two nodes use at rest, for about a second. */
  async cycle(): Promise<CycleCost> {
    let before = this.#usage();
    const copy: StandbyCopyJson = await this.#site.copy(this.name, () => (before = this.#usage()));
    const after = this.#usage();
    const [cpuMs, bytes] = [after.cpuMs - before.cpuMs, after.bytes - before.bytes];
    return { cpuMs, bytes, pauseMs: copy.PauseMs };
  }

  #usage(): Omit<CycleCost, "pauseMs"> {
    const usage = { cpuMs: 0, bytes: 0 };
    for (const role of ["plain", "standby"] as const) {
      const pid = this.#site.worker(role).node.pid!;
      const { cpuMs, childrenCpuMs } = statusOf(pid)!;
      usage.cpuMs += cpuMs + childrenCpuMs;
      usage.bytes += Number(/^write_bytes: (\d+)/m.exec(readProc(pid, "io"))![1]);
    }
    return usage;
  }
}
