import { createTestCluster } from "../../../src/testing/index.ts";
import { Register } from "../../register.ts";
import type { ReplicaOutcome } from "../replica-simulation.ts";
import { acts } from "./acts.ts";
import { type CreateApplication, createKeyValueApplication } from "./application.ts";
import { Site } from "./site.ts";

const ACTS_PER_RUN = 3;
const CHANGE = "change any member from any member";

/**
 * Runs one seed: an operator errs while clients work. Each act is refused with a code, or the
 * history stays linearizable. No other member fails, and the manual's repair always works.
 */
export async function runOperatorSeed(
  seed: number,
  createApplication: CreateApplication = createKeyValueApplication,
): Promise<ReplicaOutcome> {
  // Only its clock and its network are used, because the operator needs access to the disks.
  const world = await createTestCluster({ seed, members: 0, stateMachine: () => new Register() });
  const site = new Site(world, createApplication);
  const facts = () => ({ digest: world.digest(), coverage: site.coverage, trace: world.trace() });
  let act = "found the group";
  const operate = async (): Promise<void> => {
    await site.found();
    await site.repair();
    for (let round = 0; round < ACTS_PER_RUN; round += 1) {
      act = site.random.pick([...Object.keys(acts), CHANGE, CHANGE, CHANGE]);
      site.count(act);
      await acts[act]!(site);
      await site.repair();
    }
  };
  const call = (): void => {
    for (const group of site.groups) group.call();
    world.clock.setTimer(site.random.range(0, 200), call);
  };
  call();
  try {
    await world.settle(operate(), { timeoutMs: 600_000 });
    return { ok: true, events: site.group.history.counts.done, facts: facts() };
  } catch (error) {
    return { ok: false, violation: `${act}: ${(error as Error).message}`, facts: facts() };
  }
}

/** The same as lines of text. */
export async function traceOperatorSeed(
  ...call: Parameters<typeof runOperatorSeed>
): Promise<string[]> {
  return [...(await runOperatorSeed(...call)).facts.trace];
}
