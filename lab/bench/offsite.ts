import { writeFile } from "node:fs/promises";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { HostSwarm, type Machine, waitUntil } from "@waggle/local-swarm/testing";
import {
  findProgram,
  type Host,
  loadTestImage,
  missingForHosts,
  type S3Server,
  startS3,
} from "@waggle/test-hosts";
import { volumeFolder } from "../support/stores.ts";
import { installNode } from "./built-node.ts";
import { type PartOptions, type Report, seconds, textRow } from "./figures.ts";
import { type CommandCost, measureCommand, onCore } from "./offsite/commands.ts";
import { watchLeader } from "./offsite/watch-leader.ts";
import { watchingEventLoop } from "./orchestration/managers.ts";
import { watchMemory } from "./watch-memory.ts";

const WAIT = { timeoutMs: 600_000 };
const MANAGERS = 3;
const VOLUME = "data";
const LOCATION = "s3://bucket/waggle";

/** Fills the folder `$1` with `$2` MB of random bytes, in files of 100 MB. */
const FILL = 'head --bytes="$2"MB /dev/urandom | split --bytes=100MB - "$1/file-"';

/** The machines of a run. The volume is on the leader's. */
interface Site {
  readonly program: readonly string[];
  readonly leader: Machine;
  /** A machine in no swarm, which gets the restores. */
  readonly spare: Machine;
  readonly bucket: S3Server;
}

export function missingForOffsite(): string | undefined {
  if (["minio", "restic"].some((name) => findProgram(name) === undefined)) {
    return "it needs `minio` and `restic`, such as conda-forge's minio-server and restic";
  }
  return missingForHosts({ engines: true });
}

/**
 * Saves a volume that is in use to a bucket, and restores it on another machine: with Waggle, and
 * then with restic. Ignores `rounds`.
 * @throws if a restored file differs from the original.
 */
export async function measureOffsite(options: PartOptions): Promise<Report> {
  const { isQuick, say, megabytes = isQuick ? 100 : 5_000 } = options;
  let nodes = 0;
  await using swarm = await HostSwarm.create({
    managers: MANAGERS,
    workers: 1,
    clients: ["bucket"],
    engines: ["h1", "h4"],
    program: installNode,
    // The spare machine works when the leader does not, so they share a core.
    nodeOptions: ({ host }) => ({
      launcher: host.command([...onCore(nodes++ % MANAGERS), ...watchingEventLoop()]),
    }),
  });
  await swarm.start({ joinsWorkers: false });
  await using opened = new AsyncDisposableStack();
  const bucket = opened.adopt(await startS3("minio", swarm.hosts.get("bucket")), (s3) => s3.stop());
  const { program, managers, workers } = swarm;
  const site = { program, leader: managers[0]!, spare: workers[0]!, bucket };
  say(`a volume of ${megabytes} MB`);
  await createVolume(site.leader, megabytes);
  const waggle = await measureWaggle(site, say);
  const restic = await measureRestic(site, say);
  const offsite = { megabytes, cores: availableParallelism(), waggle, restic };
  return { rows: rowsOf(offsite), json: { offsite } };
}

async function createVolume({ host, node }: Machine, megabytes: number): Promise<void> {
  await loadTestImage(host);
  const Mounts = [{ Type: "volume" as const, Source: VOLUME, Target: "/data" }];
  await node.client.services.create({
    Name: "app",
    Labels: { "waggle.pin-volumes": "true" },
    TaskTemplate: { ContainerSpec: { Image: "waggle-test:1", Args: ["sleep", "inf"], Mounts } },
  });
  const isInUse = async () =>
    (await host.docker(["ps", "--quiet", `--filter=volume=${VOLUME}`])) !== "" || undefined;
  await waitUntil("the container", isInUse, WAIT);
  await host.run(["sh", "-ec", FILL, "sh", volumeFolder(host, VOLUME), String(megabytes)], WAIT);
}

async function measureWaggle(site: Site, say: PartOptions["say"]) {
  const { program, leader, spare, bucket } = site;
  const credentials = join(leader.host.directory, "s3.env");
  await writeFile(credentials, credentialsOf(bucket).join("\n"));
  const access = [
    `--endpoint=${bucket.endpoint}`,
    `--credentials-file=${credentials}`,
    `--key-file=${join(leader.host.directory, "backup.key")}`,
  ];
  const run = ({ host, node }: Machine, ...args: string[]): Promise<CommandCost> =>
    measureCommand(host, [
      ...onCore(0),
      ...program,
      `--socket=${node.socketPath}`,
      ...args,
      ...access,
    ]);

  await settleDisk(leader.host);
  const { Self, Leader } = await leader.node.client.swarm.managers();
  if (Self !== Leader) throw new Error("the leader has changed before the backup");
  const [{ elapsedMs: saveMs }, leaderCost] = await watchLeader(leader.node, () =>
    run(leader, "offsite", "set", LOCATION, "--keep=1"),
  );
  say(`Waggle has saved and checked it in ${seconds(saveMs)}`);

  await settleDisk(leader.host);
  const growth = await watchMemory(spare.node.pid!);
  const restore = await run(spare, "restore", LOCATION, "--without-nodes", "--availability=pause");
  const nodeGrowthMb = await growth();
  await requireSameFiles(leader.host, volumeFolder(spare.host, VOLUME));
  say(`Waggle has restored it in ${seconds(restore.elapsedMs)}`);
  return { saveMs, leader: leaderCost, restore, nodeGrowthMb };
}

async function measureRestic({ leader, spare, bucket }: Site, say: PartOptions["say"]) {
  const env = [
    ...credentialsOf(bucket),
    `RESTIC_REPOSITORY=s3:${bucket.endpoint}/bucket/restic`,
    `RESTIC_CACHE_DIR=${join(leader.host.directory, "restic-cache")}`,
    "RESTIC_PASSWORD=bench",
  ];
  const run = ({ host }: Machine, ...args: string[]): Promise<CommandCost> =>
    measureCommand(host, [...onCore(0), "env", ...env, "restic", "--quiet", ...args]);
  const [source, target] = [volumeFolder(leader.host, VOLUME), join(spare.host.directory, "files")];

  await run(leader, "init");
  await settleDisk(leader.host);
  const [[save, check], leaderCost] = await watchLeader(
    leader.node,
    async () =>
      [await run(leader, "backup", source), await run(leader, "check", "--read-data")] as const,
  );
  say(`restic has saved and checked it in ${seconds(save.elapsedMs + check.elapsedMs)}`);

  await settleDisk(leader.host);
  const restore = await run(spare, "restore", `latest:${source}`, `--target=${target}`);
  // Waggle's restore ends when the data are on the disk.
  const { elapsedMs: syncMs } = await settleDisk(spare.host);
  await requireSameFiles(leader.host, target);
  return {
    save,
    check,
    leader: leaderCost,
    restore: { ...restore, elapsedMs: restore.elapsedMs + syncMs },
  };
}

function credentialsOf({ accessKeyId, secretAccessKey }: S3Server): string[] {
  return [`AWS_ACCESS_KEY_ID=${accessKeyId}`, `AWS_SECRET_ACCESS_KEY=${secretAccessKey}`];
}

/** Writes pending data to the disk, so that no step pays for the one before. */
function settleDisk(host: Host): Promise<CommandCost> {
  return measureCommand(host, ["sync", "--file-system", host.directory]);
}

async function requireSameFiles(source: Host, restored: string): Promise<void> {
  await source.run(["diff", "--recursive", volumeFolder(source, VOLUME), restored], WAIT);
}

function rowsOf(figures: {
  readonly megabytes: number;
  readonly cores: number;
  readonly waggle: Awaited<ReturnType<typeof measureWaggle>>;
  readonly restic: Awaited<ReturnType<typeof measureRestic>>;
}): string[] {
  const { megabytes, cores, waggle, restic } = figures;
  const { save, check } = restic;
  const line = (what: string, own: string, other: string): string =>
    textRow(what, `${own}; restic ${other}`);
  const ofLeader = (what: string, show: (cost: typeof waggle.leader) => string): string =>
    textRow(what, `${show(waggle.leader)}; beside restic ${show(restic.leader)}`);
  const sharing = cores < MANAGERS ? "the managers share cores" : "no two managers share one";
  return [
    textRow("cores", `each manager is confined to 1 of ${cores}, and ${sharing}; MinIO uses any`),
    line(
      `save and check ${megabytes} MB`,
      seconds(waggle.saveMs),
      `${seconds(save.elapsedMs + check.elapsedMs)}, of which ${seconds(check.elapsedMs)} for the check`,
    ),
    line(
      "memory meanwhile",
      `the leader grows by ${waggle.leader.growthMb} MB`,
      `${Math.max(save.peakMb, check.peakMb)} MB`,
    ),
    ofLeader("elections", ({ elections }) => String(elections)),
    ofLeader("longest pause of the leader, in CPU time", ({ pauseMs }) => `${pauseMs} ms`),
    ofLeader(
      "slowest write to the swarm",
      ({ slowestWriteMs, failedWrites }) => `${seconds(slowestWriteMs)} (${failedWrites} failed)`,
    ),
    line("restore", seconds(waggle.restore.elapsedMs), seconds(restic.restore.elapsedMs)),
    line(
      "memory meanwhile",
      `${waggle.restore.peakMb} MB in the command, and the node grows by ${waggle.nodeGrowthMb} MB`,
      `${restic.restore.peakMb} MB`,
    ),
  ];
}
