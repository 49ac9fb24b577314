// A service has its data on a second disk, which is not mounted when its Engine starts again.
import { join } from "node:path";
import { findProcesses } from "./replicas.ts";
import { refuse } from "./run.ts";
import type { Fault, Scene } from "./scene.ts";
import { MARK } from "./services.ts";

const SERVICE = "archive";
/** Adds a line at each start. As a database does, it starts without data in an empty folder. */
const COMMAND = [
  "sh",
  "-ec",
  `: ${MARK} archive; trap exit TERM; echo started >>/data/starts; while :; do sleep 1; done`,
];

async function loseMount(scene: Scene): Promise<void> {
  const { swarm, machine, random, hold } = scene;
  const { run } = swarm;
  const { host } = machine;
  // The node remembers the disk of a path, so each round takes a new one.
  const folder = join(host.directory, `archive-${Date.now()}`);
  const [disk, mountPoint] = [join(folder, "disk"), join(folder, "data")];
  const untilStarts = (count: number) =>
    run.until(`start ${count} of the ${SERVICE} on its disk`, async () => {
      const starts = Number.parseInt(await host.run(["wc", "-l", join(disk, "starts")]));
      refuse(starts >= count && findProcesses(COMMAND).length === 1 ? [] : ["it does not run"]);
    });
  await host.run(["mkdir", "-p", disk, mountPoint]);
  await host.run(["mount", "-t", "tmpfs", "-o", "size=1m", "none", disk]);
  await host.run(["mount", "--bind", disk, mountPoint]);
  await createService(scene, mountPoint);
  await untilStarts(1);

  const restartsNode = random.chance(0.5);
  run.say(`    ${machine.name} starts its Engine${restartsNode ? " and its node" : ""} without it`);
  if (restartsNode) await machine.end("SIGKILL");
  await host.stopEngine();
  await host.run(["umount", mountPoint]);
  await host.startEngine();
  if (restartsNode) await machine.start();
  const requireNoStart = async (): Promise<void> => {
    if ((await host.run(["ls", "-A", mountPoint])) !== "") {
      run.fail(`the ${SERVICE} has started empty, without its disk`);
    }
  };
  await run.until("explain to name the disk", async () => {
    await requireNoStart();
    const explanation = await swarm.ask(({ services }) => services.explain(SERVICE));
    refuse(
      JSON.stringify(explanation).includes(`the disk at ${mountPoint}`) ? [] : ["it does not"],
    );
  });
  await hold();
  await requireNoStart();
  await host.run(["mount", "--bind", disk, mountPoint]);
  await untilStarts(2);

  await swarm.ask(({ services }) => services.remove(SERVICE));
  await run.until(`the ${SERVICE} to end`, () => {
    refuse(findProcesses(COMMAND).map(({ pid }) => `it runs as process ${pid}`));
    return Promise.resolve();
  });
  await host.run(["umount", mountPoint, disk]);
}

async function createService({ swarm, machine }: Scene, folder: string): Promise<void> {
  const Mounts = [{ Type: "bind" as const, Source: folder, Target: "/data" }];
  await swarm.ask(({ services }) =>
    services.create({
      Name: SERVICE,
      TaskTemplate: {
        ContainerSpec: { Image: "waggle-test:1", Command: COMMAND, Mounts },
        Placement: { Constraints: [`node.hostname==${machine.name}`] },
      },
    }),
  );
}

export const LOST_MOUNT: Fault = {
  name: "lost-mount",
  // The sixth host may run a release that does not know its disks.
  hosts: ["h1", "h2", "h3", "h4", "h5"],
  hasOwnRound: true,
  target: "a data disk",
  play: loseMount,
};
