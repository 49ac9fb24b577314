import { execFile } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { setPriority, tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { promisify } from "node:util";
import type { Client } from "@waggle/client";
import { BASELINE, waitUntil } from "@waggle/local-swarm/testing";
import { BUNDLE_MEDIA_TYPE } from "@waggle/swarm-state/internal";
import { missingForHosts } from "@waggle/test-hosts";
import { installBaseline, installNode } from "./built-node.ts";
import { type PartOptions, type Report, seconds, textRow } from "./figures.ts";
import { limitUplink, sentBytes } from "./uplinks.ts";
import { LargeSwarm } from "./workers/swarm.ts";
import { WAIT } from "./workers/watched-swarm.ts";

const WORKER_NICENESS = 15;

interface Figures {
  readonly ms: number;
  /** All that the managers have sent, in copies of the bundles. */
  readonly managerCopies: number;
  /** All that any node has sent, in copies for each worker. */
  readonly copiesPerWorker: number;
  readonly replacedTasks: number;
  readonly elections: number;
}

export function missingForSharing(): string | undefined {
  return missingForHosts({ engines: false, programs: { curl: "curl", tc: "iproute2" } });
}

/** Brings bundles to many real workers, while the uplink of each node is limited. */
export async function measureSharing(options: PartOptions): Promise<Report> {
  const {
    isQuick,
    say,
    agents: workers = isQuick ? 8 : 100,
    megabytes = isQuick ? 1 : 10,
    megabits = 8,
    images = 1,
  } = options;
  const layers = await Array.fromAsync({ length: images }, () => packRandomFile(megabytes * 1e6));
  const results: Record<string, Figures> = {};
  const releases = {
    "this release": installNode,
    [BASELINE.release]: installBaseline,
  };
  for (const release of ["this release", BASELINE.release] as const) {
    say(`starting ${workers} workers of ${release}`);
    await using opened = new AsyncDisposableStack();
    const swarm = await LargeSwarm.start(workers, opened, releases[release]);
    await swarm.join(say);
    results[release] = await distribute(swarm, layers, megabits);
    say(`all run after ${seconds(results[release].ms)}`);
  }
  const rows = Object.entries(results).map(([release, figures]) => {
    const { ms, managerCopies, copiesPerWorker, elections, replacedTasks } = figures;
    const ratio = (ms / results[BASELINE.release]!.ms).toFixed(2);
    return textRow(
      `${images} × ${megabytes} MB to ${workers} workers at ${megabits} Mbit/s, ${release}`,
      `${seconds(ms)}, ${ratio} of ${BASELINE.release}; the managers sent ${managerCopies.toFixed(1)} copies, and all nodes ${copiesPerWorker.toFixed(2)} for each worker; ${elections} elections, ${replacedTasks} tasks replaced`,
    );
  });
  return { rows, json: { sharing: results } };
}

async function distribute(
  swarm: LargeSwarm,
  layers: readonly Buffer[],
  megabits: number,
): Promise<Figures> {
  const { managers, machines, workers } = swarm;
  const bundles = await Array.fromAsync(layers, (layer) => uploadBundle(swarm.api, layer));
  const digests = layers.map(digestOf);
  // Without this wait, the last manager's own copy would count.
  const isCopied = async (): Promise<true | undefined> => {
    const lists = managers.map(({ node }) => node.client.artifacts.missing(digests));
    return (await Promise.all(lists)).flat().length === 0 || undefined;
  };
  await waitUntil("all managers to have the bundles", isCopied, WAIT);
  for (const { host } of machines) await limitUplink(host, megabits);
  for (const { node } of workers) await lowerPriority(node.pid!);
  const bytes = layers.reduce((sum, { length }) => sum + length, 0);
  const copiesSentBy = async (senders: typeof machines): Promise<number> =>
    (await sentBytes(senders.map(({ host }) => host))) / bytes;
  const termBefore = await swarm.term();
  const [byManagers, byAll] = [await copiesSentBy(managers), await copiesSentBy(machines)];
  const startMs = performance.now();
  const creations = bundles.map((Bundle, at) =>
    swarm.api.services.create({
      Name: `sleeper${at}`,
      Mode: { Global: {} },
      TaskTemplate: {
        ContainerSpec: { Image: "process", Args: ["sleep", "86400"], Bundle },
        Placement: { Constraints: ["node.role==worker"] },
      },
    }),
  );
  await Promise.all(creations);
  const tasks = bundles.length * workers.length;
  const allRun = async (): Promise<true | undefined> => {
    const services = await swarm.api.services.list({ status: true });
    const running = services.reduce(
      (sum, each) => sum + (each.ServiceStatus?.RunningTasks ?? 0),
      0,
    );
    return running >= tasks || undefined;
  };
  await waitUntil("all tasks to run", allRun, { ...WAIT, pollMs: 500 });
  return {
    ms: performance.now() - startMs,
    managerCopies: (await copiesSentBy(managers)) - byManagers,
    copiesPerWorker: ((await copiesSentBy(machines)) - byAll) / workers.length,
    replacedTasks: (await swarm.api.tasks.list()).length - tasks,
    elections: (await swarm.term()) - termBefore,
  };
}

/** On machines of their own, busy workers would not take the CPU from the managers. */
async function lowerPriority(pid: number): Promise<void> {
  setPriority(pid, WORKER_NICENESS);
  // Where the kernel groups processes by session, only the niceness of the group counts.
  const group = `/proc/${pid}/autogroup`;
  if (existsSync(group)) await writeFile(group, String(WORKER_NICENESS));
}

/** A tar archive that cannot be compressed. */
async function packRandomFile(bytes: number): Promise<Buffer> {
  const cwd = await mkdtemp(join(tmpdir(), "waggle-sharing-"));
  try {
    await writeFile(join(cwd, "data"), randomBytes(bytes));
    const options = { cwd, encoding: "buffer", maxBuffer: 2 * bytes } as const;
    return (await promisify(execFile)("tar", ["-c", "data"], options)).stdout;
  } finally {
    await rm(cwd, { recursive: true });
  }
}

/** Resolves to the digest of the bundle. */
async function uploadBundle({ artifacts }: Client, layer: Buffer): Promise<string> {
  const upload = async (bytes: Buffer) => {
    const blob = { digest: digestOf(bytes), size: bytes.length };
    await artifacts.upload({ ...blob, content: Readable.from([bytes]) });
    return blob;
  };
  const config = { mediaType: BUNDLE_MEDIA_TYPE, ...(await upload(Buffer.from("{}"))) };
  const manifest = JSON.stringify({ config, layers: [await upload(layer)] });
  const { digest } = await upload(Buffer.from(manifest));
  await artifacts.create(digest);
  return digest;
}

function digestOf(bytes: Buffer): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}
