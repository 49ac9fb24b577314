import { Readable } from "node:stream";
import type { Client } from "@waggle/client";
import { defaultClusterSpec, STATE_VERSION } from "@waggle/swarm-state";
import { volumeId } from "@waggle/swarm-state/internal";
import { createOffsitePort } from "../../../packages/node/src/backups/bucket/offsite.ts";
import { parseUnlockKey } from "../../../packages/node/src/base/identity/autolock.ts";
import { sealBackup } from "../../../packages/node/src/membership/backup/backup-file.ts";
import { createOffsiteReconciler } from "../../../packages/swarm-manager/src/features/offsite/reconciler.ts";
import { createControlApi } from "../../../packages/swarm-manager/src/index.ts";
import { silentLogger } from "../../../packages/swarm-manager/src/logger.ts";
import { startReconcilers } from "../../../packages/swarm-manager/src/loop/reconcilers.ts";
import { createManualClock } from "../../../packages/swarm-manager/test/support/manual-clock.ts";
import { create, openStore } from "../../../packages/swarm-manager/test/support/open-store.ts";
import type { Storage } from "./storage.ts";

export const PERIOD_MS = 600_000;

/** A state of a volume's data. Its archive begins with this as JSON. */
export interface Version {
  /** Differs between volumes that have had the same name. */
  readonly life: number;
  readonly number: number;
  readonly bytes: number;
}

export interface SimulatedVolume {
  version: Version;
  health: "good" | "unreadable" | "torn" | "lost";
}

/** A real leader with the real code of backups. Its volumes and its bucket are simulated. */
export class Site {
  readonly clock = createManualClock();
  readonly store = openStore(() => this.clock.now());
  readonly volumes = new Map<string, SimulatedVolume>();
  readonly api;
  readonly #context;
  #leader: { stop(): void } | undefined;

  constructor(storage: Storage) {
    const { clock, store } = this;
    const port = createOffsitePort(clock, () => this.#connect(), {
      openBucket: (context) => storage.open(context),
    });
    let serial = 0;
    this.#context = {
      store,
      clock,
      systemClock: clock,
      offsite: { ...port, probe: () => Promise.resolve(), readTraits: () => Promise.resolve({}) },
      nextTime: (_: unknown, afterMs: number) => (Math.floor(afterMs / PERIOD_MS) + 1) * PERIOD_MS,
      logger: silentLogger,
      barrier: () => Promise.resolve(),
      newId: () => String(++serial).padStart(25, "0"),
      managers: () => new Map(),
      membership: { canRemoveManager: () => true },
    };
    this.api = createControlApi(this.#context);
  }

  async start(): Promise<void> {
    await create(this.store, {
      kind: "cluster",
      id: this.#context.newId(),
      spec: defaultClusterSpec(),
      joinSecrets: { worker: "w", manager: "m" },
      stateVersion: STATE_VERSION,
    });
    this.changeLeader();
  }

  changeLeader(): void {
    this.stop();
    this.#leader = startReconcilers([createOffsiteReconciler(this.#context)!], this.#context);
  }

  stop(): void {
    this.#leader?.stop();
  }

  async addVolume(name: string, version: Version): Promise<void> {
    const pin = { name, nodeId: "node", sinceMs: this.clock.now(), isCreated: true };
    await create(this.store, { kind: "volume", id: volumeId(name), ...pin });
    this.volumes.set(name, { version, health: "good" });
  }

  async removeVolume(name: string): Promise<void> {
    await this.store.update((tx) => tx.delete("volume", volumeId(name)));
    this.volumes.delete(name);
  }

  #connect(): Client {
    const { volumes } = this;
    const header = { createdAtMs: 1, stateVersion: STATE_VERSION, usesUnlockKey: false };
    const list = () =>
      Array.from(volumes, ([Name, { version, health }]) => {
        const Node = { ID: Name, State: health === "lost" ? "down" : "active" };
        return { Name, Node, Services: [], Copies: [{ Node, Bytes: version.bytes }] };
      });
    function* archiveOf(name: string) {
      const { version, health } = volumes.get(name) ?? {};
      if (version === undefined || health === "unreadable") throw new Error("it has vanished");
      yield { Name: name, Consistent: true };
      yield Buffer.from(`${JSON.stringify(version)}\n`);
      if (health === "torn") throw new Error("EIO");
      yield Buffer.alloc(version.bytes);
    }
    return {
      swarm: {
        inspect: () => ({ ID: "swarm" }),
        backup: ({ key }: { key: string }) =>
          sealBackup(header, parseUnlockKey(key), Readable.from([Buffer.from("state")])),
      },
      volumes: {
        list,
        async *exportTogether([name]: [string]) {
          for (const part of archiveOf(name)) yield await Promise.resolve(part);
        },
      },
      services: { list: () => [] },
      close: () => undefined,
    } as unknown as Client;
  }
}
