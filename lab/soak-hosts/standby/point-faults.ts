// Faults of the journal's points in time, and of the store that has them.
import { open, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { STORE_PREFIX, volumeFolder } from "../../support/stores.ts";
import { on } from "../data/laptop.ts";
import type { Machine } from "../machine.ts";
import { refuse } from "../run.ts";
import type { Fault, Scene } from "../scene.ts";
import { DOWN_MS, OF_JOURNAL, strike } from "./faults.ts";
import { JOURNAL_VOLUMES, readAllLogs, readLog, TRAVEL_MS } from "./journal.ts";

const [VOLUME] = JOURNAL_VOLUMES;
const POLL_MS = 100;

/**
 * The operator goes back to a random point while a node fails, and then undoes that without a
 * fault.
 */
async function goBack(scene: Scene): Promise<void> {
  const { swarm, journal, random } = scene;
  const { source, standby } = await journal.check();
  const points = (await journal.listPoints()).filter(
    ({ Time }) => Date.parse(Time!) > journal.wentBackAtMs,
  );
  // The oldest points may be thinned out meanwhile.
  const point = random.pick(points.slice(0, 20));
  const original = await readLog(source.host);
  const victim = random.pick([source, standby, await swarm.leader()]);
  const manager = random.pick(swarm.managers.filter((each) => each !== victim));
  const restore = (id: string) => on(manager, "volume", "restore", VOLUME, id, "--yes");
  const fail = async (command: Promise<unknown>): Promise<void> => {
    await untilMoves(scene, command);
    await swarm.run.sleep(random.range(0, 2_000));
    const heal = await strike(scene, victim, "in the restore");
    await swarm.run.sleep(random.pick(DOWN_MS));
    await heal();
  };
  const [{ code }] = await journal.whileGoingBack(async () => {
    const command = swarm.laptop.try(restore(point.ID));
    const results = await Promise.all([command, fail(command)]);
    await journal.check();
    return results;
  });
  swarm.run.say(`    the restore of the point of ${point.Time} ended with ${code}`);
  const log = await readLog(source.host);
  if (code !== 0 && log.startsWith(original)) return;
  requireDataOfPoint(log, { original, atMs: Date.parse(point.Time!) });
  const isKept = (await readAllLogs(source.host)).some((each) => each.startsWith(original));
  refuse(isKept ? [] : ["the restore has not kept the data that it replaced"]);

  const { Entries: entries } = await swarm.ask(({ volumes }) => volumes.history(VOLUME));
  const aside = entries.find(({ ID }) => ID.startsWith("before-restore-"))!;
  await journal.whileGoingBack(() => swarm.laptop.run(restore(aside.ID)));
  journal.requireWriterOn(source, "the undoing of a restore");
  const isBack = (await readLog(source.host)).startsWith(original);
  refuse(isBack ? [] : ["the undoing of a restore has brought other data"]);
}

/** Waits until the managers have begun the work of the command, or the command has ended. */
async function untilMoves({ swarm, journal }: Scene, command: Promise<unknown>): Promise<void> {
  const ended = command.then(() => true);
  const isMoving = async (): Promise<boolean> => (await journal.inspect()).Move !== undefined;
  while (!(await Promise.race([ended, isMoving()]))) await swarm.run.sleep(POLL_MS);
}

/** The log must have the original until the time of the point, and after that only new lines. */
function requireDataOfPoint(
  log: string,
  { original, atMs }: { readonly original: string; readonly atMs: number },
): void {
  const [lines, originalLines] = [log.split("\n"), original.split("\n").slice(0, -1)];
  const firstLacked = originalLines.findIndex((line, at) => line !== lines[at]);
  const timeOf = (line = ""): number => 1_000 * Number.parseInt(line);
  const lackedMs = timeOf(originalLines[firstLacked]);
  const lastMs = timeOf(firstLacked === -1 ? originalLines.at(-1) : originalLines[firstLacked - 1]);
  refuse([
    ...(lackedMs < atMs - TRAVEL_MS ? ["the restore lacks writes from before its point"] : []),
    ...(lastMs > atMs + TRAVEL_MS ? ["the restore has left writes from after its point"] : []),
  ]);
}

/**
 * A job of cron prunes all unused volumes of the standby's node. The store must stay, also while
 * the node is away.
 */
async function pruneStandby({ swarm, journal, random }: Scene): Promise<void> {
  const { source, standby, copy } = await journal.check();
  const [latest] = await journal.listPoints();
  const isAway = random.chance(0.5);
  swarm.run.say(`    prune: ${standby.name}, whose node ${isAway ? "has ended" : "runs"}`);
  if (isAway) await standby.end("SIGTERM");
  await standby.host.docker(["system", "prune", "--force", "--volumes"], { timeoutMs: 120_000 });
  // Later Engines prune named volumes only on request.
  if ((await standby.host.docker(["volume", "prune", "--help"])).includes("--all")) {
    await standby.host.docker(["volume", "prune", "--force", "--all"]);
  }
  await journal.checkCopy(copy, source);
  if (isAway) await standby.start();
  await journal.check();
  const isKept = (await journal.listPoints()).some(({ ID }) => ID === latest!.ID);
  refuse(isKept ? [] : [`the prune has deleted the point of ${latest!.Time}`]);
}

/**
 * The source is lost, and one byte of its copy has changed. A failover must refuse that copy, and
 * the source must repair it after its return.
 */
async function damageCopy({ swarm, journal, random }: Scene): Promise<void> {
  const { run } = swarm;
  const { source, standby, copy } = await journal.check();
  run.say(`    power: ${source.name}, and a changed byte on ${standby.name}`);
  await source.powerOff();
  const manager = random.pick(swarm.managers.filter((each) => each !== source));
  await run.until(`${source.name} to be down`, async () => {
    const { Status: status } = await manager.ask(({ nodes }) => nodes.inspect(source.name));
    refuse(status.State === "down" ? [] : [`it is ${status.State}`]);
  });
  await changeOneByte(standby, copy.ID, random.range(0, 1));
  const failover = on(manager, "volume", "failover", VOLUME, "--yes");
  const { code, stderr } = await swarm.laptop.try(failover);
  refuse([
    ...(code === 0 ? ["a failover from a damaged copy exited with 0"] : []),
    ...(stderr.includes("--allow-damage") ? [] : [`the failover names no choice: ${stderr}`]),
    ...journal.findWriters().map(({ hostName }) => `the journal runs on ${hostName} unasked`),
  ]);
  await source.powerOn();
  await journal.check();
}

/**
 * Changes the largest content of a store as a failing disk does: its size and its time stay.
 * `place` is between 0 and 1.
 */
async function changeOneByte({ host }: Machine, storeId: string, place: number): Promise<void> {
  const folder = join(volumeFolder(host, STORE_PREFIX + storeId), "store-1/data");
  const contents = await Promise.all(
    (await readdir(folder)).map(async (name) => {
      const path = join(folder, name);
      return { path, stats: await stat(path) };
    }),
  );
  const { path, stats } = contents.toSorted((a, b) => b.stats.size - a.stats.size)[0]!;
  const position = Math.floor(place * stats.size);
  await using file = await open(path, "r+");
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, position);
  await file.write(Buffer.of(buffer[0]! ^ 1), 0, 1, position);
  await file.utimes(stats.atime, new Date(Math.floor(stats.mtimeMs)));
}

export const POINT_FAULTS: readonly Fault[] = [
  { name: "go-back", ...OF_JOURNAL, play: goBack },
  { name: "prune-standby", ...OF_JOURNAL, play: pruneStandby },
  { name: "damaged-copy", ...OF_JOURNAL, play: damageCopy },
];
