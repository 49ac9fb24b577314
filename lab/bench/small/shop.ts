import { readFileSync } from "node:fs";
import { appendFile, cp } from "node:fs/promises";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HostSwarm, loadShopImages, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { installNode } from "../built-node.ts";
import type { PartOptions, Report } from "../figures.ts";
import { startOn } from "../start-on.ts";
import { describeSizes, type Sizes, sizesOn, withOwnNode } from "./hosts.ts";
import type { Tally } from "./load.ts";

const EXAMPLE = resolve(import.meta.dirname, "../../../examples/shop");
const CAP_BYTES = 512_000_000;

/**
 * Deploys `examples/shop` again and again to three managers with 512 MB each, while clients use its
 * route. The exit code is 1 if a request fails, a node ends, or the kernel kills a process.
 */
export async function measureShop({ isQuick, say }: PartOptions): Promise<Report> {
  say("starting three hosts with 512 MB");
  await using swarm = await HostSwarm.create({
    ...{ managers: 3, workers: 0, clients: ["laptop"], keepsTasks: true },
    memoryBytes: { h1: CAP_BYTES, h2: CAP_BYTES, h3: CAP_BYTES },
    program: installNode,
    nodeOptions: async ({ host }, program) => ({ program: await withOwnNode(host, program) }),
  });
  const killsBefore = killsByKernel();
  const laptop = swarm.hosts.get("laptop");
  const project = join(laptop.directory, "shop");
  await cp(EXAMPLE, project, { recursive: true });
  await Promise.all([loadShopImages({ all: [laptop] }), swarm.start()]);
  const { machines, program } = swarm;
  await using peaks = watchPeaks(machines);
  const deploy = (): Promise<string> => {
    const line = [...program, `--socket=${machines[0]!.node.socketPath}`, "deploy", "--yes"];
    const env = { DOCKER_HOST: `unix://${laptop.engineSocket}`, HOME: laptop.directory };
    return laptop.run(["env", "-C", project, ...line], { env, timeoutMs: 600_000 });
  };
  await deploy();
  const addresses = machines.map(({ host }) => host.address);
  for (const address of addresses) {
    const url = ["--resolve", `shop.test:443:${address}`, "https://shop.test/"];
    await waitUntil(`the shop at ${address}`, () => laptop.run(["curl", "-fsSk", ...url]));
  }

  const load = [process.execPath, join(import.meta.dirname, "load.ts"), ...addresses];
  const { input, output } = startOn(laptop, load);
  const lines = output[Symbol.asyncIterator]();
  const deployments = isQuick ? 2 : 10;
  const tallies: Tally[] = [];
  for (let version = 1; version <= deployments; version += 1) {
    // The first replaces the api and the worker, and runs the migration. The second replaces the
    // only nginx.
    await appendFile(join(project, "api.ts"), `// ${version}\n`);
    if (version % 2 === 0) await appendFile(join(project, "nginx.conf"), `# ${version}\n`);
    await deploy();
    await sleep(1_000);
    input.write(version < deployments ? "tally\n" : "end\n");
    const tally = JSON.parse(String((await lines.next()).value)) as Tally;
    tallies.push(tally);
    say(`deployment ${version}: ${JSON.stringify({ ...tally, failures: tally.failures.length })}`);
  }

  const failures = tallies.flatMap((tally) => tally.failures);
  const total = tallies.reduce((sum, { answered }) => sum + answered, failures.length);
  const longestMs = Math.max(...tallies.map((tally) => tally.longestMs));
  const kills = killsByKernel() - killsBefore;
  const ended = machines.length - swarm.running.length;
  if (failures.length + kills + ended > 0) process.exitCode = 1;
  return {
    rows: [
      `${deployments} deployments of the shop with 512 MB: ${failures.length} requests lost of ${total}, the longest took ${longestMs} ms;` +
        ` ${kills} kills by the kernel, ${ended} nodes ended`,
      ...new Set(failures.map((failure) => `  ${failure}`)),
      ...peaks.all.map(
        ({ name, hostMegabytes, own }) =>
          `  ${name}: at most ${Math.round(hostMegabytes)} MB without the cache of files; Waggle at most ${describeSizes(own)}`,
      ),
    ],
    json: { deployments, total, failures, longestMs, kills, ended, peaks: peaks.all },
  };
}

/** Of the whole machine. The count of a container's control group is lost with the container. */
function killsByKernel(): number {
  return Number(/^oom_kill (\d+)/m.exec(readFileSync("/proc/vmstat", "utf8"))?.[1]);
}

/**
 * Samples the memory of each host four times a second, and that of its node, relay and helpers
 * every 5 s.
 */
function watchPeaks(machines: readonly Machine[]) {
  const none: Sizes = { node: 0, relay: 0, helpers: 0, all: 0 };
  const all = machines.map(({ host }) => ({ name: host.name, hostMegabytes: 0, own: none }));
  const stopped = new AbortController();
  const watching = machines.map(async ({ host, node }, index) => {
    const peak = all[index]!;
    for (let sample = 0; !stopped.signal.aborted; sample++) {
      peak.hostMegabytes = Math.max(peak.hostMegabytes, (await host.usedMemory()) / 1e6);
      const own = sample % 20 === 0 ? await sizesOn(host, node.pid) : none;
      if (own.all > peak.own.all) peak.own = own;
      await sleep(250);
    }
  });
  const stop = async (): Promise<void> => {
    stopped.abort();
    await Promise.all(watching);
  };
  return { all, [Symbol.asyncDispose]: stop };
}
