import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createTestNode, HostSwarm, type LocalNode } from "@waggle/local-swarm/testing";
import { loadTestImage } from "@waggle/test-hosts";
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

/** A swarm with Docker Engines, and nodes without a swarm. */
export interface TrialSwarm {
  /** Tries every option that the program's help lists, or only those of commands that begin with `only`. */
  tryAll(program: string, only: string): Promise<readonly Outcome[]>;
  close(): Promise<void>;
}

export async function openTrialSwarm(): Promise<TrialSwarm> {
  const directory = await mkdtemp(join(tmpdir(), "waggle-docker-cli-"));
  const swarm = await HostSwarm.create({
    managers: 1,
    workers: 1,
    // The API has the version of the node's Engine, if that is older.
    managersHaveEngines: false,
  });
  const [first, second] = ["first", "second"].map((name) =>
    createTestNode({ name, directory, engine: "none" }),
  ) as [LocalNode, LocalNode];
  const close = async (): Promise<void> => {
    await Promise.all([first.stop(), second.stop()]);
    await swarm.close();
    await rm(directory, { recursive: true });
  };
  const [manager, worker] = swarm.machines;
  if (manager === undefined || worker === undefined) throw new Error("the swarm has no nodes");
  try {
    await Promise.all([
      loadTestImage(swarm.hosts.all),
      swarm.start(),
      first.start(),
      second.start(),
    ]);
  } catch (error) {
    await close();
    throw error;
  }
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
  return {
    tryAll: async (program, only) => {
      const docker = new Docker({ ...sockets, program, directory });
      const outcomes: Outcome[] = [];
      for (const [command, options] of readCommands(program)) {
        if (!command.startsWith(only)) continue;
        const atOnce = INDEPENDENT.has(command) ? TRIALS_AT_ONCE : 1;
        outcomes.push(...(await tryCommand(docker, { command, options, atOnce }, trials)));
      }
      return outcomes;
    },
    close,
  };
}

async function tryCommand(
  docker: Docker,
  command: {
    readonly command: string;
    readonly options: readonly string[];
    readonly atOnce: number;
  },
  trials: Readonly<Record<string, Trials>>,
): Promise<readonly Outcome[]> {
  const { command: name, options, atOnce } = command;
  const outcomes = new Map<string, Outcome>();
  const all = ["", ...options];
  const waiting = all.values();
  const work = async (): Promise<void> => {
    for (const option of waiting) {
      const result = await tryOption(docker, trials[name]?.[option]);
      console.log(`  ${name} ${option}: ${result.fault ?? result.refusal ?? "works"}`);
      outcomes.set(option, { command: name, option, ...result });
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  return all.map((option) => outcomes.get(option)!);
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
