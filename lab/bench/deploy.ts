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
  const { rounds, isQuick, say } = options;
  process.env["WAGGLE_BUILT_PROGRAM"] = buildNode();
  await using opened = new AsyncDisposableStack();
  say("starting both swarms");
  const [waggle, docker] = [await openWaggle(opened), await openDocker(opened)];
  const alone = await openEngineAlone(docker);
  for (const side of [waggle, docker]) await timeChange(side, "0");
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
  const megabytes = options.megabytes ?? (isQuick ? 20 : 500);
  say(`an image of ${megabytes} MB`);
  const stopWatching = await Promise.all(waggle.laptop.servers.map(watchNode));
  const large = { waggle: await timeLarge(waggle, megabytes), docker: 0 };
  const nodes = await Promise.all(stopWatching.map((stop) => stop()));
  large.docker = await timeLarge(docker, megabytes);
  const uplink = await measureUplink({
    ...{ waggle, registry: docker, alone, rounds: Math.min(rounds, 3), say },
    megabytes: isQuick ? 20 : 200,
  });
  const elections = Math.max(...nodes.map((node) => node.elections));
  const moreMb = Math.max(...nodes.map((node) => node.moreMb));
  const beside = (what: string, times: readonly number[]): string =>
    `${row(`one changed line → ${what}`, times)}; ${(median(times) / median(small.docker)).toFixed(2)} of Docker Swarm's`;
  return {
    rows: [
      row("one changed line → started, Docker Swarm", small.docker),
      beside("started, one Engine alone", small.alone),
      beside("started, Waggle", small.waggle),
      `${beside("answers, Waggle", small.answers)}; ${failed} requests failed`,
      row("no change, beyond the build", small.unchanged),
      `${row(`${megabytes} MB to three nodes, Waggle`, [large.waggle])}; ${elections} elections, ${moreMb} MB more memory`,
      row(`${megabytes} MB to three nodes, registry`, [large.docker]),
      ...uplink.rows,
    ],
    json: { deploy: { small, failed, large, elections, moreMb, uplink: uplink.json } },
  };
}

/** The image is built before. Its new layer compresses to about half, as programs do. */
async function timeLarge(side: Side, megabytes: number): Promise<number> {
  const content = Array.from({ length: megabytes }, () => randomBytes(MB / 2).toString("hex"));
  await writeFile(join(side.folder, "www/large"), content);
  await writeFile(join(side.folder, "www/index.html"), "large");
  await side.build();
  return timeChange(side, "large", 3).finally(() => rm(join(side.folder, "www/large")));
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
