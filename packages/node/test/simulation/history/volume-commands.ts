// Restores, moves, failovers, drains and removals.
import type { HistoryEntry } from "@waggle/swarm-manager";
import type { NodeSpec, Volume } from "@waggle/swarm-state";
import { EPOCH_MS } from "../../../src/testing/host.ts";
import type { SimulatedHost } from "../../../src/testing/index.ts";
import { check, timeText, VOLUMES } from "./model.ts";
import { attempt, eventually, homeOf, hasActiveJob, isHealthy, readVolumes } from "./session.ts";
import { protectsTask, report, say, type Session, untilServing } from "./session.ts";
import { rollBackWithData } from "./stack-commands.ts";

/** Restores any entry of a volume's history: a point, or data that were set aside. */
export async function restore(session: Session): Promise<void> {
  const { control, random, model } = session;
  const name = random.pick(VOLUMES);
  const { entries } = await control.getVolumeHistory(name);
  if (entries.length === 0) return;
  const { id, atMs = 0 } = random.pick(entries);
  say(session, `volume restore ${name} ${id}, of ${timeText(atMs - EPOCH_MS)}`);
  const beganMs = session.swarm.nowMs;
  if (!(await follow(session, "restore", () => control.restoreVolume({ name, point: id })))) {
    return;
  }
  model.checkRestored(name, atMs - EPOCH_MS, beganMs);
  await untilServing(session, "restore");
}

export async function move(session: Session, name = session.random.pick(VOLUMES)): Promise<void> {
  const { control, random, hosts } = session;
  const home = await homeOf(session, name);
  const target = random.pick(hosts.filter((host) => host !== home));
  say(session, `volume move ${name} from ${home.name} to ${target.name}`);
  const request = { name, nodeId: target.nodeId!, replace: true };
  await follow(session, "move", () => control.moveVolume(request));
  await untilServing(session, "move");
}

/** Fails over from a healthy node, or from a dead one, which then returns or is removed. */
export async function failOver(session: Session): Promise<void> {
  const { control, random, model, hosts } = session;
  await eventually(session, "each volume gets a standby", async () =>
    (await control.listVolumes()).every(({ standby }) => standby?.state === "fresh"),
  );
  const chosen = random.pick(VOLUMES);
  const home = await homeOf(session, chosen);
  const dies = home !== hosts[0] && random.chance(0.75);
  const names = dies ? await volumesOn(session, home) : [chosen];
  if (dies) {
    say(session, `${home.name} loses power`);
    home.crash("power");
    await untilNodeIs(session, home, "down");
  }
  for (const name of names) {
    say(session, `volume failover ${name} from ${home.name}`);
    const beganMs = session.swarm.nowMs;
    const begun = await follow(session, "failover", () => control.failoverVolume({ name }));
    if (begun === undefined && !dies) return;
    check(begun?.move?.failover !== undefined, "a fresh standby can take over");
    model.checkRestored(name, begun.move.failover.atMs - EPOCH_MS, beganMs);
  }
  await untilServing(session, "failover");
  if (dies) await endOutage(session, home);
  for (const name of names) {
    await eventually(session, "points leave the volume's node after a failover", async () => {
      const { nodeId } = await homeOf(session, name);
      const points = await pointsOf(session, [name]);
      return points.every(({ id }) => points.some((at) => at.id === id && at.nodeId !== nodeId));
    });
  }
}

async function endOutage(session: Session, host: SimulatedHost): Promise<void> {
  if (session.random.chance(0.3)) await rollBackWithData(session);
  if (session.random.chance(0.3)) return replaceNode(session, host);
  say(session, `${host.name} returns`);
  await host.start();
  await untilNodeIs(session, host, "ready");
}

/** Moves the volumes off a worker and drains it. Then removes it, or makes it active again. */
export async function drain(session: Session): Promise<void> {
  const { random, hosts } = session;
  const host = random.pick(hosts.slice(1));
  const before = await pointsOf(session, VOLUMES);
  for (const name of await volumesOn(session, host)) await move(session, name);
  if ((await volumesOn(session, host)).length > 0) return;
  await setAvailability(session, host, "drain");
  await eventually(session, "points leave a drained node", async () => {
    const points = await pointsOf(session, VOLUMES);
    return host.tasks.running().length === 0 && points.every((at) => at.nodeId !== host.nodeId);
  });
  report(session, "drain succeeded");
  if (random.chance(0.6)) await replaceNode(session, host);
  else await setAvailability(session, host, "active");
  const after = await pointsOf(session, VOLUMES);
  for (const { id, volume, atMs } of before) {
    const isKept = after.some((point) => point.id === id && point.atMs === atMs);
    check(isKept, "no point is lost with a healthy node", `${id} of ${volume}`);
  }
}

async function replaceNode(session: Session, host: SimulatedHost): Promise<void> {
  const { control, swarm, model, hosts } = session;
  const [id, successor] = [host.nodeId!, swarm.addHost()];
  say(session, `machine rm ${host.name}, machine add ${successor.name}`);
  model.removeNode(id, !host.isStarted);
  host.wipe();
  await control.removeNode({ id, force: true });
  hosts[hosts.indexOf(host)] = successor;
  await swarm.join(successor, "worker");
  await untilNodeIs(session, successor, "ready");
  report(session, "removal succeeded");
}

/**
 * Waits for the end of a move, restore or failover. Returns its first answer, if it has succeeded.
 */
async function follow(session: Session, command: string, begin: () => Promise<Volume>) {
  const mayFail = !(await isHealthy(session)) || (await hasActiveJob(session));
  const result = await attempt(
    begin().then(async (begun) => {
      const current = async () => (await session.control.getVolume(begun.name)).volume;
      await eventually(session, `a ${command} ends`, async () => !(await current()).move);
      return (await current()).failure ?? begun;
    }),
  );
  if (typeof result === "string") {
    report(session, `${command} failed`, result);
    const isOvertaken = result.includes("a newer copy has arrived");
    check(
      mayFail || isOvertaken || protectsTask(session, result),
      `a ${command} succeeds in a healthy swarm`,
    );
    return undefined;
  }
  report(session, `${command} succeeded`, `on ${(await homeOf(session, result.name)).name}`);
  await readVolumes(session);
  return result;
}

async function pointsOf({ control }: Session, names: readonly string[]): Promise<HistoryEntry[]> {
  const histories = await Promise.all(names.map((name) => control.getVolumeHistory(name)));
  return histories.flatMap(({ entries }) => entries.filter(({ storeId }) => storeId !== undefined));
}

async function volumesOn({ control }: Session, { nodeId }: SimulatedHost): Promise<string[]> {
  const all = await control.listVolumes();
  return all.filter(({ volume }) => volume.nodeId === nodeId).map(({ volume }) => volume.name);
}

async function setAvailability(
  session: Session,
  host: SimulatedHost,
  availability: NodeSpec["availability"],
) {
  say(session, `node update --availability ${availability} ${host.name}`);
  const { id, version, spec } = (await session.control.getNode(host.nodeId!)).node;
  await session.control.updateNode({ id, version, spec: { ...spec, availability } });
}

function untilNodeIs(session: Session, host: SimulatedHost, state: string): Promise<void> {
  const isSo = async () =>
    (await session.control.getNode(host.nodeId!)).node.status.state === state;
  return eventually(session, `a node is seen as ${state}`, isSo);
}
