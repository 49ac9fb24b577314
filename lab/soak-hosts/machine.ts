import { readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Client } from "@waggle/client";
import { foldersInMemory, forgetBoot, type LocalNode } from "@waggle/local-swarm/testing";
import type { Disk, Host } from "@waggle/test-hosts";
import type { Run } from "./run.ts";

/** The host without overlay networks. */
export const RELAY_HOST = "h5";

interface MachineParts {
  readonly run: Run;
  readonly host: Host;
  /** Holds the data directory. */
  readonly disk: Disk;
  readonly node: LocalNode;
  readonly isManager: boolean;
  /** All unlock keys that the swarm has had. */
  readonly unlockKeys: ReadonlySet<string>;
}

/** A host with its node. A node that ends by itself is a finding. */
export class Machine {
  readonly name: string;
  readonly host: Host;
  readonly disk: Disk;
  readonly node: LocalNode;
  /** The role that the operator has given it. */
  role: "manager" | "worker";
  hasPower = true;
  /** All ids that its node has had. */
  readonly nodeIds = new Set<string>();
  readonly #parts: MachineParts;
  #shouldRun = false;

  constructor(parts: MachineParts) {
    this.#parts = parts;
    this.name = parts.host.name;
    this.host = parts.host;
    this.disk = parts.disk;
    this.node = parts.node;
    this.role = parts.isManager ? "manager" : "worker";
  }

  /**
   * What its nodes have in memory, which all hosts share: networks and secrets, and the file that
   * names the owner of the overlay networks.
   */
  async filesInMemory(): Promise<string[]> {
    const found = (await Promise.all([...this.nodeIds].map(foldersInMemory))).flat();
    for (const name of (await readdir("/run")).filter((each) =>
      each.startsWith("waggle-overlay-"),
    )) {
      const owner = await readFile(join("/run", name), "utf8").catch(() => "");
      if (this.nodeIds.has(owner)) found.push(join("/run", name));
    }
    return found;
  }

  async info() {
    const { Swarm: swarm } = await this.ask((client) => client.info());
    if (swarm.NodeID !== "") this.nodeIds.add(swarm.NodeID);
    return swarm;
  }

  /** Calls the node, within the time limit of the run. */
  ask<T>(call: (client: Client) => Promise<T>): Promise<T> {
    return this.#parts.run.limit(call(this.node.client));
  }

  /** Starts the node, and unlocks it if it asks for that. */
  async start(): Promise<void> {
    const { run, unlockKeys } = this.#parts;
    run.signal.throwIfAborted();
    await this.node.start();
    this.#shouldRun = true;
    void this.node.exited().then(() => {
      if (this.#shouldRun) run.fail(`the node of ${this.name} crashed: see ${this.name}.log`);
    });
    await run.until(`${this.name} to be unlocked`, async () => {
      // A manager that was down while the key changed needs a former key.
      for (const key of [...unlockKeys].reverse()) {
        if ((await this.info()).LocalNodeState !== "locked") return;
        await this.ask((client) => client.swarm.unlock(key)).catch(() => undefined);
      }
      if ((await this.info()).LocalNodeState === "locked") throw new Error("no key opens it");
    });
  }

  /** Ends the node. Its tasks run on. */
  async end(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    this.#shouldRun = false;
    const exited = this.node.exited();
    this.node.signal(signal);
    await this.#parts.run.until(`the node of ${this.name} to end`, () =>
      this.#parts.run.limit(exited),
    );
  }

  async powerOff(): Promise<void> {
    this.#shouldRun = false;
    this.hasPower = false;
    const exited = this.node.exited();
    await this.host.crash();
    await exited;
    await this.disk.remount();
    await this.clearMemory();
    await forgetBoot(this.node);
  }

  async powerOn(): Promise<void> {
    await this.host.reconnect();
    this.hasPower = true;
    await this.#parts.run.all([this.host.startEngine(), this.start()]);
  }

  /** Deletes the entries of the data directory whose names match. */
  async delete(names: RegExp): Promise<void> {
    const { dataDirectory } = this.node;
    const found = (await readdir(dataDirectory)).filter((name) => names.test(name));
    // Tasks may still write there.
    for (const name of found) {
      await rm(join(dataDirectory, name), { recursive: true, maxRetries: 5 });
    }
  }

  async clearMemory(): Promise<void> {
    for (const path of await this.filesInMemory()) await rm(path, { recursive: true, force: true });
  }
}
