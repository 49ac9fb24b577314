import { setTimeout as sleep } from "node:timers/promises";
import { type Machine, waitUntil } from "@waggle/local-swarm/testing";
import { findPostgres, missingForHosts } from "@waggle/test-hosts";
import { STORE_PREFIX, volumeFolder } from "../support/stores.ts";
import { megabytesOf, type PartOptions, type Report, row, seconds, textRow } from "./figures.ts";
import { measureBytes, TRANSACTIONS } from "./volumes/bytes.ts";
import { measurePoints } from "./volumes/points.ts";
import { Postgres } from "./volumes/postgres.ts";
import { Site } from "./volumes/site.ts";
import { watchDowns } from "./watch-downs.ts";

/** Transactions run for this time between two copies. */
const BETWEEN_COPIES_MS = 10_000;

export function missingForVolumes(): string | undefined {
  const programs = { curl: "curl", "mkfs.xfs": "xfsprogs", rsync: "rsync" };
  return missingForPoints() ?? missingForHosts({ engines: true, programs });
}

export function missingForPoints(): string | undefined {
  if (findPostgres() === undefined) return "it needs PostgreSQL: apt-get install postgresql";
  return missingForHosts({
    engines: true,
    programs: { restic: "restic" },
  });
}

/**
 * Measures standby copies, points in time and moves of PostgreSQL, beside rsync and restic.
 */
export async function measureVolumes(options: PartOptions): Promise<Report> {
  const { isQuick, say, megabytes = isQuick ? 100 : 1_000 } = options;
  await using opened = new AsyncDisposableStack();
  say("starting three managers and four workers");
  const site = await Site.start(opened, megabytes);
  const term = async () => (await site.api.info()).Swarm.Raft!.Term;
  const [firstTerm, downs] = [await term(), watchDowns(site.api)];

  const xfs = await measurePauses(site, site.worker("xfs"), { ...options, megabytes });
  await site.remove(xfs.postgres.name);
  const plain = await measurePauses(site, site.worker("plain"), { ...options, megabytes });
  say(`the changes of ${TRANSACTIONS} transactions`);
  const bytes = await measureBytes(site, plain.postgres);
  say("two moves");
  const moves = await measureMoves(site, plain.postgres);
  await site.remove(plain.postgres.name);
  const points = await measurePoints(site, { ...options, megabytes });

  const elections = (await term()) - firstTerm;
  const verdicts = { down: downs(), dead: await countDead(site) };
  const memory = (what: string, { sourceMb, standbyMb, leaderMb }: typeof moves.memory): string =>
    textRow(
      `more memory, ${what}`,
      `source ${sourceMb} MB, standby ${standbyMb} MB, leader ${leaderMb} MB`,
    );
  const databases = [xfs.figures, plain.figures];
  return {
    rows: [
      ...databases.flatMap(({ fileSystem, size, firstMs, reportedMs, seenMs }) => [
        textRow(`first copy of ${megabytesOf(size)} on ${fileSystem}`, seconds(firstMs)),
        row(`pause on ${fileSystem}, as the node reports it`, reportedMs),
        row(`pause on ${fileSystem}, as the container sees it`, seenMs),
      ]),
      textRow(
        `bytes for ${TRANSACTIONS} transactions`,
        `${megabytesOf(bytes.waggle)}; rsync ${megabytesOf(bytes.rsync)}; rsync -z ${megabytesOf(bytes.rsyncCompressed)}`,
      ),
      textRow("away during a move", seconds(moves.awayMs)),
      ...points.rows,
      ...databases.map((each) => memory(`copies on ${each.fileSystem}`, each.memory)),
      memory("move", moves.memory),
      textRow(
        "elections and false verdicts",
        `${elections} elections; ${verdicts.down} nodes down, ${verdicts.dead} dead in gossip`,
      ),
    ],
    json: {
      volumes: {
        megabytes,
        databases,
        bytes,
        moves,
        points: points.json,
        elections,
        verdicts,
      },
    },
  };
}

/** Only the points in time of {@link measureVolumes}. */
export async function measurePointsAlone(options: PartOptions): Promise<Report> {
  const { isQuick, megabytes = isQuick ? 100 : 1_000 } = options;
  await using opened = new AsyncDisposableStack();
  const site = await Site.startPair(opened);
  const { rows, json } = await measurePoints(site, { ...options, megabytes });
  return { rows, json: { points: json } };
}

export async function measurePauses(
  site: Site,
  source: Machine,
  { rounds, megabytes, say }: PartOptions & { readonly megabytes: number },
) {
  const type = await source.host.run(["stat", "-f", "-c", "%T", volumeFolder(source.host)]);
  const fileSystem = type.trim().replace("ext2/ext3", "ext4");
  say(`PostgreSQL of ${megabytes} MB on ${fileSystem}`);
  const postgres = await Postgres.start(site, source, megabytes);
  const readMemory = await site.watchMemory(source);
  const figures = await postgres.underLoad(async () => {
    const startMs = performance.now();
    const { Bytes: size } = await site.copy(postgres.name);
    const firstMs = performance.now() - startMs;
    const [reportedMs, seenMs] = [[] as number[], [] as number[]];
    for (let round = 1; round <= rounds; round += 1) {
      await sleep(BETWEEN_COPIES_MS);
      postgres.takeLongestGapMs();
      reportedMs.push((await site.copy(postgres.name)).PauseMs);
      seenMs.push(postgres.takeLongestGapMs());
      say(`round ${round}: paused for ${seconds(reportedMs.at(-1)!)}`);
    }
    return { fileSystem, size, firstMs, reportedMs, seenMs, memory: await readMemory() };
  });
  return { postgres, figures };
}

/** The move finds no standby copy to build on. */
async function measureMoves(site: Site, postgres: Postgres) {
  const { volumes } = site.api;
  const { name } = postgres;
  const { ID: storeId } = (await volumes.inspect(name)).Standby!.Copy!;
  await site.setEvery(name);
  await waitUntil("the standby copy to be deleted", () =>
    volumes.remove(STORE_PREFIX + storeId).then(() => true),
  );
  const move = ({ host }: Machine): Promise<number> =>
    postgres.underLoad(() =>
      postgres.timeAway(async () => volumes.waitForMove(await volumes.move(name, host.name))),
    );
  const readMemory = await site.watchMemory(site.worker("plain"));
  const awayMs = await move(site.worker("standby"));
  return { awayMs, memory: await readMemory() };
}

/** The most nodes that one manager has called dead in gossip. */
async function countDead({ swarm }: Site): Promise<number> {
  const urls = swarm.managers.map(({ host }) => `http://${host.address}:9377/metrics`);
  const text = await swarm.managers[0]!.host.run(["curl", "-sSf", ...urls]);
  return Math.max(
    ...Array.from(text.matchAll(/^waggle_swim_failed_total (.*)$/gm), ([, count]) => Number(count)),
  );
}
