// Up to 0.11.6, the volume of a standby copy had no options, so `docker volume prune` deleted it.
// A fixture cannot hold an Engine's volume: `disk-faults.test.ts` and `volume-files.test.ts` create
// one. The fixture `volumes-8d65ee9.tgz` has the files of such a store.
import { rename } from "node:fs/promises";
import { dirname } from "node:path";
import { ignoreMissing, syncEntries } from "../system/files.ts";

/** The Docker volumes of copy stores, by name. */
interface Volumes {
  inspect(name: string): Promise<{ folder: string; isPrunable: boolean } | undefined>;
  /** Creates a protected volume for the store that is in `folder`. Resolves to its own folder. */
  create(name: string, folder: string): Promise<string>;
  remove(name: string): Promise<unknown>;
}

/**
 * Gives a standby volume the current options and labels. The Engine can change neither, so the
 * store is parked in a second volume while the first is recreated. Calling it again completes a
 * migration that a crash interrupted.
 */
export async function protectStore(volumes: Volumes, name: string): Promise<void> {
  const move = async (from: string, folder: string, to: string): Promise<void> => {
    const target = await volumes.create(to, folder);
    await rename(folder, target).catch(ignoreMissing);
    await syncEntries(dirname(target));
    await volumes.remove(from);
  };
  const spareName = `${name}-spare`;
  const volume = await volumes.inspect(name);
  if (volume?.isPrunable === true) await move(name, volume.folder, spareName);
  const spare = await volumes.inspect(spareName);
  if (spare !== undefined) await move(spareName, spare.folder, name);
}
