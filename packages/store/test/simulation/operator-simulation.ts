import { acts, found, repair, type Run } from "./acts.ts";
import { Clients } from "./clients.ts";
import { Site } from "./site.ts";

const ACTS_PER_RUN = 3;
const RESIZE = "resize with one call";

/**
 * Runs one seed: an operator founds, resizes and damages a group of `startStore` while clients
 * work. There is never a second group, no confirmed write is lost, and the group completes itself.
 */
export async function runStartStoreSeed(seed: number) {
  const site = await Site.create(seed);
  const { world, random } = site;
  const clients = new Clients(site);
  const group = site.machines.slice(0, random.pick([1, 2, 3, 3, 3, 5]));
  const run: Run = { site, clients, group, groupsMax: 1 };
  const coverage = new Map<string, number>();
  const facts = () => ({ coverage, trace: world.trace() });
  let act = "found the group";
  const operate = async (): Promise<void> => {
    await found(run);
    await repair(run);
    for (let round = 0; round < ACTS_PER_RUN; round += 1) {
      act = random.pick([...Object.keys(acts), RESIZE, RESIZE]);
      world.record("operator", act);
      coverage.set(act, (coverage.get(act) ?? 0) + 1);
      await acts[act]!(run);
      await repair(run);
    }
  };
  site.dnsDelayMs = random.pick([0, 1_000, 8_000]);
  clients.run();
  try {
    await world.settle(operate(), { timeoutMs: 900_000 });
    return { ok: true, events: clients.history.counts.done, facts: facts() } as const;
  } catch (error) {
    return { ok: false, violation: `${act}: ${(error as Error).message}`, facts: facts() } as const;
  }
}
