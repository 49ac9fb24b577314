import { randomBytes } from "node:crypto";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { createClient } from "@waggle/client";
import { type Host, missingForHosts } from "@waggle/test-hosts";
import { buildNode } from "./built-node.ts";
import {
  openDocker,
  openEngineAlone,
  openWaggle,
  type Side,
  timeChange,
  timeOf,
} from "./deploy/sides.ts";
import { measureUplink } from "./deploy/uplink.ts";
import { median, type PartOptions, type Report, row } from "./figures.ts";
import { watchMemory } from "./watch-memory.ts";

const MB = 2 ** 20;

export function missingForDeploy(): string | undefined {
  const programs = { "docker-registry": "docker-registry", nft: "nftables", ssh: "openssh-server" };
  return missingForHosts({ engines: true, programs });
}

/**
 * Measures `swarm-node deploy` beside `docker build`, `push` and `stack deploy`, each from a laptop
 * to three hosts.
 */
export async function measureDeploy(options: PartOptions): Promise<Report> {
  const { rounds, say } = options;
  await using opened = new AsyncDisposableStack();
  const { waggle, docker, alone } = await openSides(opened, say);
  const failedBefore = waggle.failures();
  const small: Record<"answers" | "waggle" | "docker" | "alone" | "unchanged", number[]> = {
    answers: [],
    waggle: [],
    docker: [],
    alone: [],
    unchanged: [],
  };
  for (let round = 1; round <= rounds; round += 1) {
    say(`one changed line, round ${round}`);
    const answered = timeOf(() => waggle.seen(`answers ${round}`));
    small.waggle.push(await timeChange(waggle, String(round)));
    small.answers.push(await answered);
    small.docker.push(await timeChange(docker, String(round)));
    small.alone.push(await timeChange(alone, `alone-${round}`));
    const buildMs = await timeOf(() => waggle.build());
    small.unchanged.push((await timeOf(() => waggle.deploy())) - buildMs);
  }
  const failed = waggle.failures() - failedBefore;
  const megabytes = options.megabytes ?? 20;
  const large: Record<"waggle" | "docker", number[]> = { waggle: [], docker: [] };
  const stopWatching = await Promise.all(waggle.laptop.servers.map(watchNode));
  for (let round = 1; round <= rounds; round += 1) {
    say(`a new layer of ${megabytes} MB, round ${round}`);
    large.waggle.push(await timeLarge(waggle, megabytes, round));
    large.docker.push(await timeLarge(docker, megabytes, round));
  }
  const nodes = await Promise.all(stopWatching.map((stop) => stop()));
  const elections = Math.max(...nodes.map((node) => node.elections));
  const moreMb = Math.max(...nodes.map((node) => node.moreMb));
  const beside = (what: string, times: readonly number[]): string =>
    `${row(`one changed line → ${what}`, times)}; ${shareOf(times, small.docker)}`;
  return {
    rows: [
      row("one changed line → started, Docker Swarm", small.docker),
      beside("started, one Engine alone", small.alone),
      beside("started, Waggle", small.waggle),
      `${beside("answers, Waggle", small.answers)}; ${failed} requests failed`,
      row("no change, beyond the build", small.unchanged),
      `${row(`${megabytes} MB to three nodes, Waggle`, large.waggle)}; ${shareOf(large.waggle, large.docker)}; ${elections} elections, ${moreMb} MB more memory`,
      row(`${megabytes} MB to three nodes, registry`, large.docker),
    ],
    json: { deploy: { small, failed, large, elections, moreMb } },
  };
}

/** Like {@link measureDeploy}, for a real application behind a slow uplink. */
export async function measureSlowDeploy({ rounds, isQuick, say }: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const { waggle, docker, alone } = await openSides(opened, say);
  const { rows, json } = await measureUplink({
    ...{ waggle, registry: docker, alone, rounds: Math.min(rounds, 3), say },
    megabytes: isQuick ? 20 : 200,
  });
  return { rows, json: { uplink: json } };
}

/** Starts both swarms, and deploys a first version to each. */
async function openSides(opened: AsyncDisposableStack, say: PartOptions["say"]) {
  process.env["WAGGLE_BUILT_PROGRAM"] = buildNode();
  say("starting both swarms");
  const [waggle, docker] = [await openWaggle(opened), await openDocker(opened)];
  const alone = await openEngineAlone(docker);
  for (const side of [waggle, docker]) await timeChange(side, "0");
  return { waggle, docker, alone };
}

function shareOf(times: readonly number[], ofDocker: readonly number[]): string {
  return `${(median(times) / median(ofDocker)).toFixed(2)} of Docker Swarm's`;
}

/** The image is built before. Its new layer compresses to about half, as programs do. */
async function timeLarge(side: Side, megabytes: number, round: number): Promise<number> {
  const content = Array.from({ length: megabytes }, () => randomBytes(MB / 2).toString("hex"));
  await writeFile(join(side.folder, "www/large"), content);
  await writeFile(join(side.folder, "www/index.html"), `large-${round}`);
  await side.build();
  const ms = await timeChange(side, `large-${round}`, 3);
  // Return to the tiny image, so that the next round has nothing to reuse either.
  await rm(join(side.folder, "www/large"));
  await timeChange(side, `tiny-${round}`, 3);
  return ms;
}

/**
 * Returns a function for the node's elections and its greatest growth in memory since this call.
 */
async function watchNode({ directory }: Host) {
  const client = createClient({ socketPath: join(directory, "waggle/docker.sock") });
  const pid = await readFile(join(directory, "waggle/node.pid"), "utf8");
  const readMemory = await watchMemory(Number(pid));
  const term = async () => (await client.info()).Swarm.Raft!.Term;
  const before = await term();
  return async () => {
    const found = { elections: (await term()) - before, moreMb: await readMemory() };
    client.close();
    return found;
  };
}
