import { join } from "node:path";
import { findPostgres, missingForHosts, setUpSsh } from "@waggle/test-hosts";
import { volumeFolder } from "../support/stores.ts";
import { median, megabytesOf, type PartOptions, type Report, row } from "./figures.ts";
import { seconds, textRow } from "./figures.ts";
import { measurePauses } from "./volumes.ts";
import { Site, WAIT } from "./volumes/site.ts";
import { type CycleCost, Uploads } from "./volumes/uploads.ts";

export function missingForCopies(): string | undefined {
  if (findPostgres() === undefined) return "it needs PostgreSQL: apt-get install postgresql";
  return missingForHosts({ engines: true, programs: { rsync: "rsync", ssh: "openssh-server" } });
}

/** Measures standby copies of many files, of which one or none changes. */
export async function measureFileCopies({ isQuick, rounds, say }: PartOptions): Promise<Report> {
  await using opened = new AsyncDisposableStack();
  const site = await Site.startPair(opened);
  const [rows, results] = [[] as string[], [] as object[]];
  for (const files of isQuick ? [20_000] : [90_000, 500_000]) {
    say(`${files} files`);
    const uploads = await Uploads.start(site, files);
    const readMemory = await site.watchMemory(site.worker("plain"));
    const firstMs = await timeOf(() => uploads.cycle());
    const { sourceMb, standbyMb } = await readMemory();
    const cycles = async (isBusy: boolean): Promise<CycleCost[]> => {
      await uploads.setBusy(isBusy);
      return Array.fromAsync({ length: rounds }, () => uploads.cycle());
    };
    const [idle, busy] = [await cycles(false), await cycles(true)];
    await site.remove(uploads.name);
    const first = `${seconds(firstMs)}; ${sourceMb} MB more on the source, ${standbyMb} MB on the standby`;
    rows.push(
      textRow(`${files} files: the first copy`, first),
      textRow("nothing changes: both nodes", describeCost(idle)),
      textRow("one file changes: both nodes", describeCost(busy)),
      row(
        "one file changes: the pause",
        busy.map(({ pauseMs }) => pauseMs),
      ),
    );
    results.push({ files, firstMs, sourceMb, standbyMb, idle, busy });
  }
  return { rows, json: { fileCopies: results } };
}

/** Measures the pauses of a busy PostgreSQL on ext4, and its first copy beside `rsync -z`. */
export async function measureDatabaseCopies(options: PartOptions): Promise<Report> {
  const { isQuick, megabytes = isQuick ? 100 : 1_000 } = options;
  await using opened = new AsyncDisposableStack();
  const site = await Site.startPair(opened, { hasSsh: true });
  const [source, target] = [site.worker("plain").host, site.worker("standby").host];
  const { env } = await setUpSsh(source, [target]);
  const { postgres, figures } = await measurePauses(site, site.worker("plain"), {
    ...options,
    megabytes,
  });

  // A standby copy is on its disk when it counts.
  const mirror = `root@${target.name}:${join(target.directory, "mirror")}`;
  const rsync = ["rsync", "-az", "--fsync", `${volumeFolder(source, postgres.name)}/`, mirror];
  // Exit code 24 means that the database has deleted a file meanwhile.
  const line = ["sh", "-c", '"$@" || [ $? = 24 ]', "sh", ...rsync];
  const rsyncMs = await postgres.underLoad(() => timeOf(() => source.run(line, { ...WAIT, env })));
  const { size, firstMs, reportedMs, seenMs } = figures;
  return {
    rows: [
      textRow(
        `first copy of ${megabytesOf(size)}`,
        `${seconds(firstMs)}; rsync -z over SSH ${seconds(rsyncMs)}`,
      ),
      row("pause, as the node reports it", reportedMs),
      row("pause, as the container sees it", seenMs),
    ],
    json: { databaseCopies: { ...figures, rsyncMs } },
  };
}

function describeCost(cycles: readonly CycleCost[]): string {
  const cpuMs = median(cycles.map((cycle) => cycle.cpuMs));
  const kilobytes = median(cycles.map((cycle) => cycle.bytes)) / 1_000;
  return `${seconds(cpuMs)} of CPU time, ${kilobytes.toFixed()} kB written`;
}

async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}
