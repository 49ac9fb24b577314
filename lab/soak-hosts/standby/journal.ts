import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { PinnedVolumeJson, StandbyCopyJson, VolumeHistoryEntryJson } from "@waggle/client";
import {
  STANDBY_EVERY_LABEL,
  STANDBY_KEEP_LABEL,
  STANDBY_MAX_PAUSE_LABEL,
} from "@waggle/swarm-state/internal";
import type { Host } from "@waggle/test-hosts";
import { readProc } from "../../support/processes.ts";
import { STORE_PREFIX, takeCopy, volumeFolder } from "../../support/stores.ts";
import { findVolume, pinVolume } from "../data/checks.ts";
import type { Machine } from "../machine.ts";
import { findProcesses } from "../replicas.ts";
import { refuse } from "../run.ts";
import { MARK } from "../services.ts";
import type { Swarm } from "../swarm.ts";

export const JOURNAL = "journal";
export const JOURNAL_VOLUMES = ["journal-first", "journal-second"] as const;

/** Is in the name of a copy that a failover or a restore has set aside. */
const SET_ASIDE = "-before-";
const MAX_PAUSE_MS = 3_000;
/** For this process, which may see the end of a pause late. */
const WATCH_SLACK_MS = 1_000;
const WATCH_PAUSE_MS = 100;
const WATCH_DATA_MS = 500;
/**
 * The managers compute the time of a copy from its age. That travels to them, also over bad
 * networks.
 */
export const TRAVEL_MS = 10_000;

/**
 * Appends the time to a log in each volume, one after the other. Its changes of a larger file make
 * a pause long enough to hit.
 */
const COMMAND = [
  "sh",
  "-ec",
  `: ${MARK} journal; trap exit TERM
[ -e /first/bulk ] || dd if=/dev/urandom of=/first/bulk bs=1M count=16
touch /first/log; cp /first/log /second/next; mv /second/next /second/log
while :; do
  line="$(date +%s) $NODE"
  echo "$line" >>/first/log
  dd if=/dev/urandom of=/first/bulk bs=8k count=1 seek=$((RANDOM % 2048)) conv=notrunc status=none
  echo "$line" >>/second/log
  usleep 100000
done`,
];

/** A process that writes the journal. */
export interface Writer {
  readonly pid: number;
  readonly hostName: string;
  isFrozen(): boolean;
}

/** A service that writes to two volumes all the time, and has a standby with points in time. */
export class Journal {
  /** The node that a failover has left may write until it has met the managers again. */
  cutOff: Machine | undefined;
  /** Points from before this time may be from data that the operator has given up. */
  wentBackAtMs = 0;
  readonly #swarm: Swarm;
  /** The first log, as a writer last had it. `undefined` while the operator asks for older data. */
  #newestLog: string | undefined = "";

  constructor(swarm: Swarm) {
    this.#swarm = swarm;
  }

  async create(): Promise<void> {
    const Mounts = JOURNAL_VOLUMES.map((Source) => ({
      Type: "volume" as const,
      Source,
      Target: Source.replace("journal-", "/"),
    }));
    await this.#swarm.ask(({ services }) =>
      services.create({
        Name: JOURNAL,
        Labels: {
          "waggle.pin-volumes": "true",
          [STANDBY_EVERY_LABEL]: "6s",
          [STANDBY_KEEP_LABEL]: "1h",
          [STANDBY_MAX_PAUSE_LABEL]: `${MAX_PAUSE_MS}ms`,
        },
        TaskTemplate: {
          ContainerSpec: {
            Image: "waggle-test:1",
            Command: COMMAND,
            Env: ["NODE={{.Node.Hostname}}"],
            Mounts,
          },
        },
      }),
    );
  }

  inspect(): Promise<PinnedVolumeJson> {
    return this.#swarm.ask(({ volumes }) => volumes.inspect(JOURNAL_VOLUMES[0]));
  }

  /** Latest first. */
  listPoints(): Promise<VolumeHistoryEntryJson[]> {
    return this.#swarm.run.until("the points of the journal", async () => {
      const history = await this.#swarm.ask(({ volumes }) => volumes.history(JOURNAL_VOLUMES[0]));
      refuse(history.Incomplete === true ? history.Warnings : []);
      return history.Entries.filter(({ Store }) => Store !== undefined);
    });
  }

  /** During `work`, the operator asks for older data. */
  async whileGoingBack<T>(work: () => Promise<T>): Promise<T> {
    this.#newestLog = undefined;
    const result = await work();
    this.#newestLog = "";
    this.wentBackAtMs = Date.now();
    return result;
  }

  /** Call it when a command has exited with 0, and no fault can have ended the writer since. */
  requireWriterOn({ name }: Machine, command: string): void {
    const hosts = this.findWriters().map(({ hostName }) => hostName);
    if (hosts.join() !== name) {
      throw new Error(`${command} exited with 0, but the journal does not run on ${name}`);
    }
  }

  /**
   * Until `isOver`, a writer that lacks the lines of an earlier one is a finding, unless the
   * operator has asked for that.
   */
  async watchData(isOver: () => boolean): Promise<void> {
    const { run, machines } = this.#swarm;
    while (!isOver()) {
      await run.sleep(WATCH_DATA_MS);
      const writer = this.findWriters().find(({ hostName }) => hostName !== this.cutOff?.name);
      const machine = machines.find(({ name }) => name === writer?.hostName);
      const before = this.#newestLog;
      if (machine === undefined || before === undefined) continue;
      // A new volume has no log at first.
      const log = await readLog(machine.host).catch(() => "");
      if (this.#newestLog !== before) continue;
      if (!log.startsWith(before)) {
        run.fail(
          `the journal runs on older data on ${machine.name}, although no command has chosen them`,
        );
      }
      this.#newestLog = log;
    }
  }

  /** Asks the kernel, not the nodes or their Engines. */
  findWriters(): Writer[] {
    return findProcesses(COMMAND).flatMap(({ pid, env }) => {
      const hostName = env.get("NODE");
      return hostName === undefined ? [] : [{ pid, hostName, isFrozen: freezerOf(pid) }];
    });
  }

  /** Until `isOver`, a long pause and a second writer are findings. */
  async watch(isOver: () => boolean): Promise<void> {
    const { run } = this.#swarm;
    let frozenSince = new Map<number, number>();
    while (!isOver()) {
      await run.sleep(WATCH_PAUSE_MS);
      // One may have ended and the next begun during the search.
      const writers = this.findWriters().filter(({ pid }) => readProc(pid, "cmdline") !== "");
      const hosts = writers
        .map(({ hostName }) => hostName)
        .filter((name) => name !== this.cutOff?.name);
      if (hosts.length > 1) run.fail(`two writers: the journal runs on ${hosts.join(" and on ")}`);
      const nowMs = performance.now();
      const frozen = writers.filter((writer) => writer.isFrozen());
      frozenSince = new Map(frozen.map(({ pid }) => [pid, frozenSince.get(pid) ?? nowMs]));
      if (nowMs - Math.min(...frozenSince.values()) > MAX_PAUSE_MS + WATCH_SLACK_MS) {
        run.fail(`the journal is frozen for more than ${MAX_PAUSE_MS} ms`);
      }
    }
  }

  /**
   * Waits until it runs, and has a new copy that is right. Does what the manual asks of an operator
   * for that.
   */
  async check() {
    const swarm = this.#swarm;
    for (const name of JOURNAL_VOLUMES) await pinVolume(swarm, await findVolume(swarm, name), name);
    const source = await findVolume(swarm, JOURNAL_VOLUMES[0]);
    const startMs = Date.now();
    const copy = await swarm.run.until("a new standby copy of the journal", async () => {
      const hosts = this.findWriters().map(({ hostName }) => hostName);
      refuse(hosts.join() === source.name ? [] : [`it runs on ${hosts.join() || "no host"}`]);
      const { Standby: standby } = await this.inspect();
      if (standby?.State === "fresh" && Date.parse(standby.Copy!.Time) > startMs) {
        return standby.Copy!;
      }
      throw new Error(`its standby is ${standby?.State} ${standby?.Problem ?? ""}`);
    });
    await this.checkCopy(copy, source);
    return { source, copy, standby: this.#holderOf(copy) };
  }

  /**
   * The store must have both logs at one instant, which is no earlier than `copy` says. Resolves to
   * the first log.
   */
  async checkCopy(copy: StandbyCopyJson, source: Machine): Promise<string> {
    const { host } = this.#swarm.laptop;
    await takeCopy({ host: this.#holderOf(copy).host, id: copy.ID }, JOURNAL_VOLUMES, host);
    const [first, second] = [await readLog(host), await readLog(host, JOURNAL_VOLUMES[1])];
    const original = await readLog(source.host);
    const lackedMs = 1_000 * Number.parseInt(original.slice(first.length));
    const problems = [
      !original.startsWith(first) && "is not a beginning of the original",
      !(first.startsWith(second) && /^(?:.*\n)?$/.test(first.slice(second.length))) &&
        "has its volumes at different instants",
      lackedMs < Date.parse(copy.Time) - TRAVEL_MS &&
        `lacks a write of ${new Date(lackedMs).toISOString()}`,
    ];
    refuse(
      problems.flatMap((problem) =>
        problem === false ? [] : `the journal's copy of ${copy.Time} ${problem}`,
      ),
    );
    return first;
  }

  /**
   * Also deletes its data. The operator deletes what failovers and restores have set aside, and the
   * stores of nodes that have left the swarm.
   */
  async remove(): Promise<void> {
    const { run, machines } = this.#swarm;
    await this.#swarm.ask(({ services }) => services.remove(JOURNAL));
    for (const name of JOURNAL_VOLUMES) {
      await run.until(`volume ${name} to be removed`, () =>
        this.#swarm.ask(({ volumes }) => volumes.remove(name)),
      );
    }
    // The node may be removing its present store at the same time.
    for (const { host, nodeIds } of machines) {
      await run.until(`the operator to clean up ${host.name}`, async () => {
        const stores = nodeIds.size > 1 ? await listVolumes(host, STORE_PREFIX) : [];
        for (const name of [...stores, ...(await listVolumes(host, SET_ASIDE))]) {
          await host.docker(["volume", "rm", name]);
        }
      });
    }
  }

  #holderOf({ Node: node }: StandbyCopyJson): Machine {
    return this.#swarm.machines.find(({ name }) => name === node.Hostname)!;
  }
}

/**
 * The first logs that the host has: in the volume, and in those that failovers and restores have
 * set aside.
 */
export async function readAllLogs(host: Host): Promise<string[]> {
  const names = await listVolumes(host, JOURNAL_VOLUMES[0]);
  return Promise.all(names.map((name) => readLog(host, name)));
}

async function listVolumes(host: Host, part: string): Promise<string[]> {
  const names = await host.docker(["volume", "ls", "--quiet", `--filter=name=${part}`]);
  return names.split("\n").filter((name) => name !== "");
}

export function readLog(host: Host, volume: string = JOURNAL_VOLUMES[0]): Promise<string> {
  return readFile(join(volumeFolder(host, volume), "log"), "utf8");
}

function freezerOf(pid: number): () => boolean {
  const groups = readProc(pid, "cgroup");
  const v1 = /^\d+:freezer:(.*)$/m.exec(groups)?.[1];
  const file =
    v1 === undefined
      ? `${/^0::(.*)$/m.exec(groups)?.[1]}/cgroup.freeze`
      : `/freezer${v1}/freezer.state`;
  return () => {
    try {
      return /^(?:1|FR)/.test(readFileSync(`/sys/fs/cgroup${file}`, "utf8"));
    } catch {
      // The container has ended.
      return false;
    }
  };
}
