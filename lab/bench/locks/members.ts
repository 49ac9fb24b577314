// Starts the three members of a system as processes.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { MemberInfo } from "@waggle/store";
import type { BenchCluster } from "../../../packages/raft/benchmarks/clusters/cluster.ts";
import { freePorts, startEtcd, stopAll } from "../../../packages/raft/benchmarks/clusters/etcd.ts";
import { sendRequest } from "../../support/send-request.ts";
import type { System } from "./targets.ts";

const START_TIMEOUT_MS = 30_000;

/** Resolves once they have a leader. `folder` has the installed example. */
export function startMembers(
  { members }: System,
  folder: string,
  data: string,
): Promise<BenchCluster> {
  if (members === "etcd") return startEtcd(data, "https");
  return members === "example" ? startLocks(folder, data) : startLayer(members, folder, data);
}

async function startLocks(folder: string, data: string): Promise<BenchCluster> {
  const ports = await freePorts(6);
  const [httpPorts, peers] = [ports.slice(0, 3), ports.slice(3).map((port) => `127.0.0.1:${port}`)];
  const env = { ...process.env, LOCKS_SECRET: randomUUID() };
  const members = httpPorts.map((port, at) => {
    const own = [`--name=${peers[at]!}`, `--http=127.0.0.1:${port}`, `--data=${data}/${at}`];
    const args = ["member.ts", ...own, `--peers=${peers.join()}`];
    return spawn(process.execPath, args, {
      cwd: folder,
      env,
      stdio: ["ignore", "ignore", "inherit"],
    });
  });
  const stop = () => stopAll(members);
  for (const endMs = performance.now() + START_TIMEOUT_MS; performance.now() < endMs;) {
    await sleep(100);
    const asked = httpPorts.map((port) => sendRequest({ host: "127.0.0.1", port }, "GET /members"));
    const [answer] = await Promise.all(asked).catch(() => []);
    if (answer?.status !== 200) continue;
    const group = JSON.parse(answer.body) as { members: MemberInfo[] };
    const leader = group.members.find(({ isLeader }) => isLeader);
    if (leader === undefined) continue;
    const leaderPort = httpPorts.splice(peers.indexOf(leader.name), 1);
    return { name: "waggle", clientPorts: [...leaderPort, ...httpPorts], stop };
  }
  await stop();
  throw new Error("the members of examples/locks elected no leader");
}

async function startLayer(layer: string, folder: string, data: string): Promise<BenchCluster> {
  // Beside the example, it imports the same packed packages.
  const program = join(folder, "layer-member.ts");
  await cp(join(import.meta.dirname, "layer-member.ts"), program);
  const ports = await freePorts(6);
  const members = ports.slice(0, 3).map((port, at) => {
    const args = [program, layer, at + 1, ports.slice(3).join(), port, join(data, String(at))];
    return spawn(process.execPath, args.map(String), { stdio: ["ignore", "pipe", "inherit"] });
  });
  const stop = () => stopAll(members);
  const signal = AbortSignal.timeout(START_TIMEOUT_MS);
  try {
    const elected = members.map(({ stdout }, at) =>
      once(stdout, "data", { signal }).then(() => at),
    );
    return { name: "waggle", clientPorts: [ports[await Promise.race(elected)]!], stop };
  } catch (cause) {
    await stop();
    throw new Error(`the members of the layer ${layer} elected no leader`, { cause });
  }
}
