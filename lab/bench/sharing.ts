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
import { SERVICE, WAIT } from "./workers/watched-swarm.ts";

const WORKER_NICENESS = 15;

interface Figures {
  readonly ms: number;
  /** All that the managers have sent, in copies of the bundle. */
  readonly managerCopies: number;
  readonly elections: number;
}

export function missingForSharing(): string | undefined {
  return missingForHosts({ engines: false, programs: { curl: "curl", tc: "iproute2" } });
}

/** Brings one bundle to many real workers, while the uplink of each node is limited. */
export async function measureSharing(options: PartOptions): Promise<Report> {
  const {
    isQuick,
    say,
    agents: workers = isQuick ? 8 : 100,
    megabytes = isQuick ? 1 : 10,
    megabits = 8,
  } = options;
  const layer = await packRandomFile(megabytes * 1e6);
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
    results[release] = await distribute(swarm, layer, megabits);
    say(`all run after ${seconds(results[release].ms)}`);
  }
  const rows = Object.entries(results).map(([release, { ms, managerCopies, elections }]) => {
    const ratio = (ms / results[BASELINE.release]!.ms).toFixed(2);
    return textRow(
      `${megabytes} MB to ${workers} workers at ${megabits} Mbit/s, ${release}`,
      `${seconds(ms)}, ${ratio} of ${BASELINE.release}; the managers sent ${managerCopies.toFixed(1)} copies; ${elections} elections`,
    );
  });
  return { rows, json: { sharing: results } };
}

async function distribute(swarm: LargeSwarm, layer: Buffer, megabits: number): Promise<Figures> {
  const { managers, machines, workers } = swarm;
  const Bundle = await uploadBundle(managers[0]!.node.client, layer);
  // Without this wait, the last manager's own copy would count.
  const isCopied = async (): Promise<true | undefined> => {
    const lists = managers.map(({ node }) => node.client.artifacts.missing([digestOf(layer)]));
    return (await Promise.all(lists)).flat().length === 0 || undefined;
  };
  await waitUntil("all managers to have the bundle", isCopied, WAIT);
  for (const { host } of machines) await limitUplink(host, megabits);
  for (const { node } of workers) await lowerPriority(node.pid!);
  const managerHosts = managers.map(({ host }) => host);
  const [termBefore, sentBefore] = [await swarm.term(), await sentBytes(managerHosts)];
  const startMs = performance.now();
  await swarm.api.services.create({
    Name: SERVICE,
    Mode: { Global: {} },
    TaskTemplate: {
      ContainerSpec: { Image: "process", Args: ["sleep", "86400"], Bundle },
      Placement: { Constraints: ["node.role==worker"] },
    },
  });
  const allRun = async (): Promise<true | undefined> =>
    (await swarm.countRunning()) >= workers.length || undefined;
  await waitUntil("all tasks to run", allRun, { ...WAIT, pollMs: 200 });
  return {
    ms: performance.now() - startMs,
    managerCopies: ((await sentBytes(managerHosts)) - sentBefore) / layer.length,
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
