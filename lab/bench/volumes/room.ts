import { rm } from "node:fs/promises";
import { join } from "node:path";
import { STORE_PREFIX, volumeFolder } from "../../support/stores.ts";
import type { Postgres } from "./postgres.ts";
import { type Site, WAIT } from "./site.ts";

/** The changes from one state to the next. */
export const TRANSACTIONS_PER_STATE = 1_000;

interface RoomOptions {
  /** The number of states after the first one. */
  readonly states: number;
  readonly say: (text: string) => void;
}

/**
 * The room that the same states add to the whole store of a standby, and to a repository of restic,
 * in bytes.
 */
export async function measureRoom(site: Site, postgres: Postgres, { states, say }: RoomOptions) {
  const { name } = postgres;
  const [source, standby] = [site.worker("plain").host, site.worker("standby").host];
  const repository = join(source.directory, "restic");
  const env = { RESTIC_REPOSITORY: repository, RESTIC_PASSWORD: "bench" };
  const restic = (...args: string[]) =>
    source.run(["restic", "--no-cache", "--quiet", ...args], { ...WAIT, env });
  const roomOf = async (folder: string): Promise<number> =>
    Number.parseInt(await source.run(["du", "--summarize", "--block-size=1", folder]));
  const saveState = async () => {
    const [copy] = await Promise.all([
      site.copy(name),
      restic("backup", volumeFolder(source, name)),
    ]);
    const store = volumeFolder(standby, STORE_PREFIX + copy.ID);
    return { waggle: await roomOf(store), restic: await roomOf(repository) };
  };

  await postgres.rest();
  await restic("init");
  const first = await saveState();
  let added = { waggle: 0, restic: 0 };
  for (let state = 1; state <= states; state += 1) {
    await postgres.transact(TRANSACTIONS_PER_STATE);
    const room = await saveState();
    added = { waggle: room.waggle - first.waggle, restic: room.restic - first.restic };
    say(`state ${state}: the store has grown by ${added.waggle} bytes, restic by ${added.restic}`);
  }
  await rm(repository, { recursive: true });
  // On a slow machine, the store may have thinned out some points.
  const earlier = (await site.api.volumes.history(name)).Entries.slice(1, 1 + states);
  // The database's log may have shrunk meanwhile, and the store with it. So the points also count
  // alone.
  const bytes = earlier.reduce((sum, { OwnBytes = 0 }) => sum + OwnBytes, 0);
  return { states, first, added, points: { count: earlier.length, bytes } };
}
