import { Readable } from "node:stream";
import type { Random } from "@waggle/simkit";
import type { ControlApi } from "@waggle/swarm-manager";
import { isOneOff } from "@waggle/swarm-state/internal";
import type { ProgramEvent, SimulatedHost, SimulatedSwarm } from "../../src/testing/index.ts";
import { SHOP, TOOLS, toolsSpec } from "./shop.ts";

const POLL_MS = 700;
const POLLS_MAX = 12;

/** Checks that each one-off command starts at most once, and only after its user has attached. */
export class OneOffChecker {
  /** Ids of jobs. */
  readonly attached = new Set<string>();
  readonly #started = new Set<string>();
  readonly #fail: (text: string) => void;

  constructor(fail: (text: string) => void) {
    this.#fail = fail;
  }

  onProgram({ type, task: { service, serviceId } }: ProgramEvent): void {
    if (type !== "start" || !isOneOff(service)) return;
    if (this.#started.has(serviceId)) this.#fail(`${service.name} runs twice`);
    if (!this.attached.has(serviceId)) this.#fail(`${service.name} runs without a client`);
    this.#started.add(serviceId);
  }
}

interface Options {
  readonly swarm: SimulatedSwarm;
  readonly random: Random;
  readonly checker: OneOffChecker;
  readonly count: (what: string) => void;
}

/**
 * Runs one command of the shop. Unlike the real client, it attaches again and again, and often
 * vanishes.
 */
export async function runOneOff(options: Options, control: ControlApi): Promise<void> {
  const { swarm, random, checker, count } = options;
  const env = [`SIMULATED_RUN_MS=${random.pick([100, 2_000, 600_000])}`];
  const command = { args: ["migrate"], env, user: "", dir: "", stdin: false, tty: false };
  const target = random.chance(0.7) ? { service: "shop_api" } : ofProfile();
  const { id } = await control.createOneOff({ ...target, command });
  count("create a one-off command");
  for (let polls = random.integer(POLLS_MAX); polls > 0; polls--) {
    await swarm.sleep(POLL_MS);
    const managers = swarm.hosts.filter(({ manager }) => manager !== undefined);
    if (managers.length === 0) continue;
    // Managers that have crashed do not answer, so the user does not wait.
    attach(random.pick(managers), id, checker).then(
      () => count("attach to a one-off command"),
      () => undefined,
    );
  }
  if (random.chance(0.5)) count("abandon a one-off command");
  else await control.removeOneOff({ id });
}

async function attach(host: SimulatedHost, id: string, checker: OneOffChecker): Promise<void> {
  const [task] = host.manager!.store.view().tasksOfService(id);
  if (task === undefined) throw new Error("it has no task");
  checker.attached.add(id);
  const access = await host.taskAccess!.access(task, { signal: new AbortController().signal });
  await access.attach!(undefined, Readable.from([]));
  await host.manager?.control.renewOneOff!({ id });
}

/** A service that is not deployed, with a network and a secret of its own. */
function ofProfile() {
  return { service: TOOLS, stack: { name: SHOP, spec: toolsSpec() } };
}
