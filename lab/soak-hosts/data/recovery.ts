// The loss of most or all managers, and the steps of docs/OPERATING.md after it. The state that is
// left may be from the middle of a move that has ended since.
import type { Machine } from "../machine.ts";
import { join, leave } from "../operator.ts";
import type { Scene } from "../scene.ts";
import { findVolume, pinVolume } from "./checks.ts";
import { on } from "./laptop.ts";
import { VOLUME } from "./project.ts";

interface Recovery {
  /** Ends the changes of the state that will be left. */
  readonly keepState: (machine: Machine) => Promise<unknown>;
  /** Makes the machine the only manager, with that state. The nodes of all managers have ended. */
  readonly recover: (machine: Machine) => Promise<unknown>;
}

export function playRestore(scene: Scene): Promise<void> {
  const { laptop } = scene.swarm;
  const { database } = scene.stack;
  const files = [laptop.pathOf(`backup-${Date.now()}`), "--key-file", laptop.pathOf("backup.key")];
  return playRecovery(scene, {
    keepState: (machine) => laptop.run(on(machine, "backup", "--with-layers", ...files)),
    recover: async (machine) => {
      await machine.delete(/./);
      await machine.start();
      const { code, stderr } = await laptop.try(on(machine, "restore", ...files));
      scene.swarm.run.say(`    the restore ended with ${code}`);
      if (code === 0 && database.findServers().length === 0) {
        throw new Error("the restore exited with 0, but the database does not run");
      }
      // The command fails while the volume waits for its node or for a choice, which the round
      // makes later.
      const { Swarm: restored } = await machine.ask((client) => client.info());
      if (!restored.ControlAvailable) throw new Error(`the restore has failed: ${stderr}`);
    },
  });
}

export function playForcedCluster(scene: Scene): Promise<void> {
  const { swarm } = scene;
  return playRecovery(scene, {
    keepState: (machine) => machine.end("SIGKILL"),
    recover: async (machine) => {
      await machine.start();
      await swarm.laptop.run(on(machine, "init", "--force-new-cluster"));
    },
  });
}

async function playRecovery(scene: Scene, { keepState, recover }: Recovery): Promise<void> {
  const { swarm, stack, random, hold } = scene;
  const { run, managers } = swarm;
  const source = await findVolume(swarm);
  // This manager is left. A move needs its two nodes, so it is neither of them.
  const machine = random.pick(managers.filter((each) => each !== source));
  const targets = stack.machines.filter((each) => each !== source && each !== machine);
  const moves = random.chance(0.7);
  if (moves) {
    const { name } = random.pick(targets);
    run.say(`    the state is from a move from ${source.name} to ${name}`);
    // It is refused while the scheduled job runs.
    await run.until("the move to begin", () =>
      machine.ask(({ volumes }) => volumes.move(VOLUME, name, { replace: true })),
    );
    await run.sleep(random.range(0, 3_000));
  }
  await keepState(machine);
  const holder = await findVolume(swarm);
  await run.until("a row that is newer than the state", () => stack.database.writeRow(holder));

  stack.database.newestOn = holder;
  const lost = managers.filter((each) => each !== machine);
  await run.all(lost.map((each) => (random.chance(0.5) ? each.powerOff() : each.end("SIGKILL"))));
  await machine.end("SIGKILL");
  for (const each of lost) each.role = "worker";
  await recover(machine);
  scene.alerts.forget();
  await hold();
  // One after the other: together, they could be a second swarm.
  for (const each of lost) await joinAgain(scene, each);
  await pinVolume(swarm, holder);
  stack.database.newestOn = undefined;
}

async function joinAgain({ swarm }: Scene, machine: Machine): Promise<void> {
  await (machine.hasPower ? machine.start() : machine.powerOn());
  await leave(swarm, machine, true);
  await join(swarm, machine, "manager");
}
