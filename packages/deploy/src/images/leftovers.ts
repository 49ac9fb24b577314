// Removes from a manager's Engine what a build with secret files has left there. This also runs
// after an interruption, so it takes no signal.
import { setTimeout } from "node:timers/promises";
import { messageOf } from "@waggle/client/internal";
import type { ShipContext } from "../artifacts/ship-context.ts";
import { ENGINE_WORK_TIMEOUT_MS, LEFTOVER_ATTEMPTS_MAX, LEFTOVER_RETRY_MS } from "../limits.ts";
import { type Engine, findImage } from "./engines.ts";

type Reporter = Pick<ShipContext, "emit">;

const timeoutMs = ENGINE_WORK_TIMEOUT_MS;

/** Removes an image, and the steps before it that nothing else needs. */
export function removeImage(reporter: Reporter, engine: Engine, id: string): Promise<void> {
  return persist(reporter, `docker rmi ${id}`, async () => {
    const image = await findImage(engine, id);
    if (image === undefined) return;
    // With `force`, the image store of containerd would keep those steps.
    for (const name of image.RepoTags?.length ? image.RepoTags : [id]) {
      await engine.api.request("DELETE", `/images/${name}`);
    }
  });
}

/** Runs a build of BuildKit, and then removes what it has added to the cache. */
export async function withoutCache<T>(
  reporter: Reporter,
  engine: Engine,
  build: () => Promise<T>,
): Promise<T> {
  const before = await listCache(engine);
  try {
    return await build();
  } finally {
    await persist(reporter, "docker builder prune --all", async () => {
      const added = [...(await listCache(engine)).difference(before)];
      if (added.length === 0) return;
      // The filter takes one regular expression.
      const query = { all: true, filters: JSON.stringify({ id: [added.join("|")] }) };
      await engine.api.request("POST", "/build/prune", { query, timeoutMs });
      const left = await listCache(engine);
      if (added.some((id) => left.has(id))) throw new Error("the cache is in use");
    });
  }
}

async function listCache({ api }: Engine): Promise<Set<string>> {
  const usage = await api.request("GET", "/system/df", {
    query: { type: "build-cache" },
    timeoutMs,
  });
  const { BuildCache: records } = usage as { BuildCache?: { ID: string }[] | null };
  return new Set(records?.map(({ ID }) => ID));
}

/** Repeats a removal. If it keeps failing, names the command that does it by hand. */
async function persist(
  { emit }: Reporter,
  command: string,
  remove: () => Promise<void>,
): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await remove();
      return;
    } catch (error) {
      if (attempt === LEFTOVER_ATTEMPTS_MAX) {
        const message = `Warning: the manager may still have a secret file of the build (${messageOf(error)}). To remove it, run \`${command}\` there.`;
        emit({ type: "warning", message });
        return;
      }
    }
    await setTimeout(LEFTOVER_RETRY_MS);
  }
}
