import { mapLimited } from "@waggle/client/internal";
import {
  createTestNode,
  HostSwarm,
  type LocalNode,
  type Machine,
} from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { Docker, Refusal } from "./docker.ts";
import { membershipTrials } from "./nodes.ts";
import { objectTrials } from "./objects.ts";
import type { Outcome } from "./page.ts";
import { readCommands } from "./read-help.ts";
import { serviceTrials } from "./services.ts";
import { stackTrials } from "./stacks.ts";
import type { Trial, Trials } from "./trial.ts";

/** Trials of these commands do not disturb each other. */
const INDEPENDENT: ReadonlySet<string> = new Set([
  "service create",
  "service update",
  "service logs",
]);
const TRIALS_AT_ONCE = 4;

/**
 * Tries every option that the program's help lists, or only those of commands that begin with
 * `only`.
 */
type TryAll = (program: string, only: string) => Promise<readonly Outcome[]>;

/** Starts a swarm, and two nodes without a swarm. They end with `opened`. */
export async function openTrialSwarm(opened: AsyncDisposableStack): Promise<TryAll> {
  const directory = await temporaryFolder(opened);
  // The manager has no Engine, because its API would have the version of an older one.
  const swarm = opened.use(await HostSwarm.create({ managers: 1, workers: 1, engines: ["h2"] }));
  const [first, second] = ["first", "second"].map((name) =>
    opened.adopt(createTestNode({ name, directory, engine: "none" }), (node) => node.stop()),
  ) as [LocalNode, LocalNode];
  const [manager, worker] = swarm.machines as [Machine, Machine];
  await Promise.all([loadTestImage(worker.host), swarm.start(), first.start(), second.start()]);
  const trials: Readonly<Record<string, Trials>> = {
    ...serviceTrials,
    ...stackTrials,
    ...objectTrials,
    ...membershipTrials({ worker: worker.host.name, first, second }),
  };
  const sockets = {
    socketPath: manager.node.socketPath,
    workerSocketPath: worker.node.socketPath,
  };
  return async (program, only) => {
    const docker = new Docker({ ...sockets, program, directory });
    const outcomes: Outcome[] = [];
    for (const [command, options] of readCommands(program)) {
      if (!command.startsWith(only)) continue;
      const atOnce = INDEPENDENT.has(command) ? TRIALS_AT_ONCE : 1;
      const tried = await mapLimited(["", ...options], atOnce, async (option) => {
        const result = await tryOption(docker, trials[command]?.[option]);
        console.log(`  ${command} ${option}: ${result.fault ?? result.refusal ?? "works"}`);
        return { command, option, ...result };
      });
      outcomes.push(...tried);
    }
    return outcomes;
  };
}

async function tryOption(
  docker: Docker,
  trial: Trial | undefined,
): Promise<Pick<Outcome, "refusal" | "fault">> {
  if (trial === undefined) return { refusal: undefined, fault: "it has no trial: add one" };
  try {
    await trial(docker);
    return { refusal: undefined, fault: undefined };
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    return error instanceof Refusal
      ? { refusal: message, fault: undefined }
      : { refusal: undefined, fault: message };
  }
}
