import type { Random } from "../../packages/simkit/src/index.ts";
import type { Fault } from "./faults.ts";
import type { Machine } from "./machine.ts";
import type { Swarm } from "./swarm.ts";
import type { Users } from "./users.ts";

const FAULTS_MAX = 3;
/** The faults of a round begin within this time. */
const SPREAD_MS = 6_000;
/** A hiccup, about the time to count as down, and outages. */
const DURATIONS_MS = [500, 3_000, 8_000, 15_000, 30_000];

interface Drawn {
  readonly fault: Fault;
  readonly machine: Machine;
}

/** Causes up to three faults that overlap, each on another machine, while users work. Resolves when all are healed. */
export async function playFaults(
  swarm: Swarm,
  users: Users,
  faults: readonly Fault[],
  random: Random,
): Promise<void> {
  const { run } = swarm;
  const leader = await swarm.leader();
  const nodeIds = new Map<Machine, string>();
  for (const machine of swarm.machines) {
    const { NodeID: id } = await run.until(`the id of ${machine.name}`, () => machine.info());
    nodeIds.set(machine, id);
  }
  const play = async ({ fault, machine }: Drawn): Promise<void> => {
    const own = random.fork(machine.name);
    const durationMs = own.pick(DURATIONS_MS);
    if (fault.isFirst !== true) await run.sleep(own.range(0, SPREAD_MS));
    const target = `${machine.name} (${machine === leader ? "leader" : machine.role})`;
    run.say(`  ${fault.name}: ${fault.hasOwnRound ? "all managers" : target}`);
    const hold = (): Promise<void> => run.sleep(durationMs);
    await fault.play({
      swarm,
      users,
      machine,
      nodeId: nodeIds.get(machine)!,
      role: machine.role,
      random: own,
      hold,
    });
    run.note(`  ${fault.name}: ${machine.name} is done`);
  };
  const machines = random.shuffle(swarm.machines);
  const drawn = draw(faults, random.chance(0.3) ? [leader, ...machines] : machines, random);
  const only = drawn.find(({ fault }) => fault.hasOwnRound);
  if (only !== undefined) return play(only);
  let isHealed = false;
  const playAll = async (): Promise<void> => {
    await run.all(drawn.filter(({ fault }) => fault.isFirst === true).map(play));
    await run.all(drawn.filter(({ fault }) => fault.isFirst !== true).map(play));
    isHealed = true;
  };
  await run.all([playAll(), users.work(random.fork("users"), () => isHealed)]);
}

/** Each fault gets the first of the machines that fits it and is free. A fault without one is left out. */
function draw(faults: readonly Fault[], machines: readonly Machine[], random: Random): Drawn[] {
  const drawn: Drawn[] = [];
  for (let left = 1 + random.integer(FAULTS_MAX); left > 0; left--) {
    const fault = random.pick(faults);
    const machine = machines.find(
      (each) =>
        (fault.role ?? each.role) === each.role &&
        !(fault.name === "promote" && each.isEarlier) &&
        !drawn.some((other) => other.machine === each),
    );
    const isSecond = fault.changesMembers && drawn.some((other) => other.fault.changesMembers);
    if (machine !== undefined && isSecond !== true) drawn.push({ fault, machine });
  }
  return drawn;
}
