import type { Random } from "@waggle/simkit";
import type { Machine } from "./machine.ts";
import type { Cast, Fault } from "./scene.ts";
import { storeVariables } from "./variables.ts";

const FAULTS_MAX = 3;
/** The faults of a round begin within this time. */
const SPREAD_MS = 6_000;
/** A hiccup, about the time to count as down, and outages. */
const DURATIONS_MS = [500, 3_000, 8_000, 15_000, 30_000];

interface Drawn {
  readonly fault: Fault;
  readonly machine: Machine;
}

/**
 * Causes up to three faults that overlap, each on another machine, while users work. Resolves when
 * all are healed.
 */
export async function playFaults(
  cast: Cast,
  faults: readonly Fault[],
  random: Random,
): Promise<void> {
  const { swarm, users, stack } = cast;
  const { run } = swarm;
  const leader = await swarm.leader();
  const nodeIds = new Map<Machine, string>();
  for (const machine of swarm.machines) {
    const { NodeID: id } = await run.until(`the id of ${machine.name}`, () => machine.info());
    nodeIds.set(machine, id);
  }
  /** Resolves to the function that plays it. */
  const prepare = async ({ fault, machine }: Drawn): Promise<() => Promise<void>> => {
    const own = random.fork(machine.name);
    const durationMs = own.pick(DURATIONS_MS);
    const hold = (): Promise<void> => run.sleep(durationMs);
    const { role } = machine;
    const scene = {
      ...cast,
      machine,
      nodeId: nodeIds.get(machine)!,
      role,
      random: own,
      hold,
    };
    const play = "prepare" in fault ? await fault.prepare(scene) : () => fault.play(scene);
    return async () => {
      if (fault.isFirst !== true) await run.sleep(own.range(0, SPREAD_MS));
      const target = fault.isOfStack
        ? "the stack"
        : `${machine.name} (${machine === leader ? "leader" : role})`;
      run.say(`  ${fault.name}: ${fault.hasOwnRound ? (fault.target ?? "all managers") : target}`);
      await play();
      run.note(`  ${fault.name}: ${machine.name} is done`);
    };
  };
  const machines = random.shuffle(swarm.machines);
  const drawn = draw(faults, random.chance(0.3) ? [leader, ...machines] : machines, random);
  const only = drawn.find(({ fault }) => fault.hasOwnRound);
  if (only !== undefined) return (await prepare(only))();
  const plays = await Promise.all(drawn.map(prepare));
  const playThose = (isFirst: true | undefined): Promise<void> =>
    run.all(plays.filter((_, at) => drawn[at]!.fault.isFirst === isFirst).map((play) => play()));
  let isHealed = false;
  const playAll = async (): Promise<void> => {
    await playThose(true);
    await playThose(undefined);
    isHealed = true;
  };
  await run.all([
    playAll(),
    users.work(random.fork("users"), () => isHealed),
    storeVariables(swarm, () => isHealed),
    stack.work(random.fork("stack")),
    stack.oneOffs.run(random.fork("one-offs")),
  ]);
}

/**
 * Each fault gets the first of the machines that fits it and is free. A fault without one is left
 * out.
 */
function draw(faults: readonly Fault[], machines: readonly Machine[], random: Random): Drawn[] {
  const drawn: Drawn[] = [];
  const weighted = faults.flatMap((fault) => Array<Fault>(fault.weight ?? 1).fill(fault));
  for (let left = 1 + random.integer(FAULTS_MAX); left > 0; left--) {
    const fault = random.pick(weighted);
    const machine = machines.find(
      (each) =>
        (fault.role ?? each.role) === each.role &&
        (fault.hosts?.includes(each.name) ?? true) &&
        !drawn.some((other) => other.machine === each),
    );
    const isSecond = drawn.some(
      ({ fault: other }) =>
        (fault.changesMembers && other.changesMembers) ?? (fault.isOfStack && other === fault),
    );
    if (machine !== undefined && !isSecond) drawn.push({ fault, machine });
  }
  return drawn;
}
