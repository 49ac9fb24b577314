// Random commands on a stack that keeps writing. After each one, its data must be those that the
// model names.
import { createRandom } from "@waggle/simkit";
import { messageOf } from "../../../src/base/errors.ts";
import { createSimulatedSwarm, type SimulatedSwarm } from "../../../src/testing/index.ts";
import type { SwarmOutcome } from "../swarm-simulation.ts";
import { Application, drawSettings } from "./application.ts";
import { Model } from "./model.ts";
import { readVolumes, say, type Session } from "./session.ts";
import { deploy, returnToCode, rollBackWithData, runJob, runOneOff } from "./stack-commands.ts";
import { drain, failOver, move, restore } from "./volume-commands.ts";

// Nodes load this code on demand, and virtual time must not pass meanwhile.
await import("../../../src/engine/connect-task.ts");
await import("../../../src/protocols/task-access/server.ts");
await import("../../../src/protocols/volumes/client.ts");

type Command = (session: Session) => Promise<void>;

const migrate: Command = (session) => deploy(session, "migration");

const WEIGHTS: readonly (readonly [Command, number])[] = [
  [migrate, 2],
  [(session) => deploy(session, "variable"), 2],
  [(session) => deploy(session, "flaw"), 1],
  [returnToCode, 2],
  [rollBackWithData, 5],
  [runJob, 1],
  [runOneOff, 1],
  [restore, 2],
  [move, 1],
  [failOver, 1],
  [drain, 1],
];
const COMMANDS = WEIGHTS.flatMap(([command, weight]) => Array<Command>(weight).fill(command));

async function startSession(seed: number): Promise<Session> {
  const random = createRandom(seed).fork("history");
  const model = new Model();
  const application = new Application(model);
  const swarm: SimulatedSwarm = await createSimulatedSwarm({
    seed,
    workers: random.pick([1, 2]),
    onProgram: (host, event) => application.onProgram(host, event, swarm.nowMs),
  });
  const pace = random.fork("writes");
  const write = (): void => {
    application.step(swarm.nowMs);
    swarm.setTimer(pace.range(20, 200), write);
  };
  write();
  return {
    swarm,
    control: swarm.host(1).manager!.control,
    random,
    model,
    application,
    settings: drawSettings(random),
    hosts: [...swarm.hosts],
    revisions: new Map(),
    transcript: [],
    coverage: new Map(),
  };
}

/** Runs one seed. A violation has the broken rule, and all commands with their output. */
export async function runHistorySeed(seed: number): Promise<SwarmOutcome> {
  const session = await startSession(seed);
  const { swarm, random, model, settings, transcript, coverage } = session;
  say(session, `seed ${seed}, ${swarm.hosts.length} nodes, ${JSON.stringify(settings)}`);
  const drawn = Array.from({ length: 5 + random.integer(2) }, () => random.pick(COMMANDS));
  // The last rollback shows what the commands before it have done to the moments.
  const commands = [migrate, migrate, ...drawn, rollBackWithData];
  const facts = () => ({ digest: swarm.digest(), coverage, trace: swarm.trace });
  try {
    for (const command of commands) {
      await swarm.settle(command(session));
      await swarm.advance(random.range(200, 800));
      await swarm.settle(readVolumes(session));
      model.checkNothingElse();
    }
  } catch (error) {
    return { ok: false, violation: [messageOf(error), ...transcript].join("\n"), facts: facts() };
  }
  return { ok: true, events: commands.length, facts: facts() };
}

/** The same as lines of text, with the logs of the nodes. */
export async function traceHistorySeed(seed: number): Promise<string[]> {
  return [...(await runHistorySeed(seed)).facts.trace];
}
