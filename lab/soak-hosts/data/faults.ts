// What operators do to the stack and its volume. Other faults overlap with it.
import { copyFile, rm, stat, truncate } from "node:fs/promises";
import { refuse } from "../run.ts";
import type { Fault, Scene } from "../scene.ts";
import { findVolume, pinVolume } from "./checks.ts";
import { on } from "./laptop.ts";
import { VOLUME } from "./project.ts";
import { playForcedCluster, playRestore } from "./recovery.ts";

const TAR_BLOCK_BYTES = 512;
const MOVE_ATTEMPTS = 3;

/** A move may fail, and then the volume stays. It is refused while the scheduled job runs. */
async function move({ swarm, stack, random, hold }: Scene): Promise<void> {
  const { name } = random.pick(stack.machines);
  for (let left = MOVE_ATTEMPTS; left > 0; left--) {
    const { code } = await swarm.laptop.try(
      on(swarm.nextManager(), "volume", "move", VOLUME, name, "--replace"),
    );
    swarm.run.say(`    the move to ${name} ended with ${code}`);
    if (code === 0) {
      const holder = await findVolume(swarm);
      refuse(
        holder.name === name ? [] : [`the move exited with 0, but ${holder.name} has the volume`],
      );
      return;
    }
    await hold();
  }
}

/** Stops the database for an export. Resolves to the rest of the fault: the import of that file. */
async function prepareImport({ swarm, stack, random }: Scene): Promise<() => Promise<void>> {
  const { laptop, run } = swarm;
  const { database } = stack;
  const [whole, cut] = [laptop.pathOf("data.tar"), laptop.pathOf("cut.tar")];
  await stack.scale(0);
  await run.until("the database to stop", () => {
    refuse(database.findServers().map(({ hostName }) => `it runs on ${hostName}`));
    return Promise.resolve();
  });
  const exported = database.rows.last;
  await rm(whole, { force: true });
  await laptop.run(on(swarm.nextManager(), "volume", "export", VOLUME, "--output", whole));
  await stack.scale(1);
  await run.until("a row that the export lacks", () => database.writeRow());

  const importing = (file: string) =>
    on(swarm.nextManager(), "volume", "import", VOLUME, file, "--replace");
  if (random.chance(0.3)) {
    await copyFile(whole, cut);
    const blocks = Math.floor(
      ((await stat(whole)).size * random.range(0.1, 0.9)) / TAR_BLOCK_BYTES,
    );
    await truncate(cut, blocks * TAR_BLOCK_BYTES);
    return async () => {
      if ((await laptop.try(importing(cut))).code === 0) {
        run.fail("an archive that breaks off was imported");
      }
    };
  }
  return () =>
    database.rows.import(exported, () =>
      run.until("the import", async () => {
        await pinVolume(swarm, await findVolume(swarm));
        await laptop.run(importing(whole));
      }),
    );
}

async function deployTwice({ swarm, stack, random }: Scene): Promise<void> {
  await swarm.run.all(["one", "other"].map((name) => stack.deployAny(random.fork(name))));
}

export const DATA_FAULTS: readonly Fault[] = [
  { name: "move", weight: 4, isOfStack: true, play: move },
  { name: "import", weight: 3, isOfStack: true, prepare: prepareImport },
  { name: "two-deployments", weight: 2, isOfStack: true, play: deployTwice },
  { name: "restore", hasOwnRound: true, play: playRestore },
  { name: "force-new-cluster", hasOwnRound: true, play: playForcedCluster },
];
