// Faults at chosen moments of standby copies and failovers. The journal has their victims, so each
// has a round of its own.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";
import { STORE_PREFIX, volumeFolder } from "../../support/stores.ts";
import { on } from "../data/laptop.ts";
import type { Machine } from "../machine.ts";
import { refuse } from "../run.ts";
import type { Fault, Scene } from "../scene.ts";
import { JOURNAL, JOURNAL_VOLUMES, readAllLogs, readLog } from "./journal.ts";

const ROLES = ["source", "standby", "leader"] as const;
/**
 * The last two are folders of the store: it has one while it receives the changes, and the other
 * while it applies them.
 */
const MOMENTS = ["pause", "incoming", "complete"] as const;
const [VOLUME] = JOURNAL_VOLUMES;
/** Some are longer than the journal's `max_pause`. */
export const DOWN_MS = [500, 5_000, 8_000];
/**
 * A node that is listed as ready has this time to stop the task of a volume that has failed over.
 */
const STOP_MS = 20_000;

/**
 * Resolves to the function that brings the machine back. The signals are sent before the first
 * wait.
 */
export async function strike(
  { swarm, random }: Scene,
  machine: Machine,
  when: string,
): Promise<() => Promise<void> | void> {
  const how = random.pick(["kill", "kill", "reboot", "freeze"] as const);
  machine.node.signal("SIGSTOP");
  swarm.run.say(`    ${how}: ${machine.name}, ${when}`);
  if (how === "freeze") return () => machine.node.signal("SIGCONT");
  await (how === "kill" ? machine.end("SIGKILL") : machine.powerOff());
  return () => (how === "kill" ? machine.start() : machine.powerOn());
}

/**
 * Strikes the source in a pause, and then each of the three nodes at another moment. The store must
 * be whole while a node is away.
 */
async function interruptCopies(scene: Scene): Promise<void> {
  const { swarm, journal, random } = scene;
  const { run } = swarm;
  const moments = random.shuffle([...MOMENTS]);
  const strikes = ROLES.map((role, at) => [role, moments[at]!] as const);
  for (const [role, moment] of [["source", "pause"] as const, ...strikes]) {
    const { copy, ...nodes } = await journal.check();
    const victim = { ...nodes, leader: await swarm.leader() }[role];
    const [writer] = journal.findWriters();
    const folder = join(
      volumeFolder(nodes.standby.host, STORE_PREFIX + copy.ID),
      "store-1",
      moment,
    );
    const isDue = () =>
      (moment === "pause" ? writer?.isFrozen() === true : existsSync(folder)) || undefined;
    await waitUntil(`the moment "${moment}" of a copy`, isDue, { pollMs: 1, signal: run.signal });
    if (moment === "incoming") await run.sleep(random.range(0, 300));
    const heal = await strike(scene, victim, `the ${role}, at the moment "${moment}"`);
    await run.sleep(random.pick(DOWN_MS));
    await journal.checkCopy(copy, nodes.source);
    await heal();
  }
}

/**
 * The source is lost, or only cut off and still writes. The operator starts the journal from its
 * copy, while another node fails.
 */
async function failOver(scene: Scene): Promise<void> {
  const { swarm, journal, alerts, random } = scene;
  const { run } = swarm;
  const { source, standby, copy } = await journal.check();
  const oldLogs = await readAllLogs(standby.host);
  const isCutOff = random.chance(0.5);
  run.say(`    ${isCutOff ? "cable" : "power"}: ${source.name}, whose standby is ${standby.name}`);
  const announced = alerts.expect(`swarm-node volume failover ${JOURNAL}`, source);
  await (isCutOff ? source.host.cutOff() : source.powerOff());
  journal.cutOff = isCutOff ? source : undefined;
  await announced();
  const copied = await journal.checkCopy(copy, source);
  const begin = async (): Promise<void> => {
    const manager = random.pick(swarm.managers.filter((each) => each !== source));
    const { Node: node, Move: move } = await manager.ask(({ volumes }) => volumes.inspect(VOLUME));
    if (move === undefined && node?.Hostname === source.name) {
      await swarm.laptop.run(on(manager, "volume", "failover", VOLUME, "--yes", "--detach"));
    }
  };
  await journal.whileGoingBack(async () => {
    await run.until("the failover to begin", begin);
    const victim = random.chance(0.5) ? standby : await swarm.leader();
    await run.sleep(random.range(0, 1_000));
    if (victim !== source) {
      const heal = await strike(scene, victim, "in the failover");
      await run.sleep(random.pick(DOWN_MS));
      await heal();
    }
    await run.until("the journal to run on the standby", async () => {
      await begin();
      refuse(
        journal.findWriters().some(({ hostName }) => hostName === standby.name)
          ? []
          : ["it does not"],
      );
    });
  });
  refuse(
    (await readLog(standby.host)).startsWith(copied)
      ? []
      : ["the failover has lost writes of the copy"],
  );
  const logs = await readAllLogs(standby.host);
  refuse(
    oldLogs.every((log) => logs.includes(log)) ? [] : ["the failover has deleted an old copy"],
  );
  await bringBack(scene, source);
}

/** The node must stop its task, and keep all that it has written. */
async function bringBack({ swarm, journal }: Scene, source: Machine): Promise<void> {
  const { run } = swarm;
  const later = await readLog(source.host);
  await (source.hasPower ? source.host.reconnect() : source.powerOn());
  await run.until(`${source.name} to be ready`, async () => {
    const { Status: status } = await swarm.ask(({ nodes }) => nodes.inspect(source.name));
    refuse(status.State === "ready" ? [] : [`it is ${status.State}`]);
  });
  const hasStopped = () =>
    journal.findWriters().every(({ hostName }) => hostName !== source.name) || undefined;
  await waitUntil(`${source.name} to stop the journal`, hasStopped, {
    timeoutMs: STOP_MS,
    signal: run.signal,
  });
  journal.cutOff = undefined;
  const kept = await readLog(source.host);
  await journal.check();
  const isKept = kept.startsWith(later) && kept === (await readLog(source.host));
  refuse(isKept ? [] : [`the later writes on ${source.name} have changed`]);
}

export const OF_JOURNAL = { hasOwnRound: true, target: "the journal" } as const;

export const STANDBY_FAULTS: readonly Fault[] = [
  { name: "copy", ...OF_JOURNAL, play: interruptCopies },
  { name: "failover", ...OF_JOURNAL, play: failOver },
];
