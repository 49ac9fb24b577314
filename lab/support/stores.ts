// Reads the standby copy in a node's store, without a call to that node and without a change of the
// store.
import { join } from "node:path";
import { waitUntil } from "@waggle/local-swarm/testing";
import { createDockerExecutor } from "@waggle/swarm-agent/docker";
import { stagingVolumeName } from "@waggle/swarm-state/internal";
import type { Host } from "@waggle/test-hosts";

/** The names of the volumes that are stores begin with it. */
export const STORE_PREFIX = "waggle-copy-";

/**
 * Fails if the store changes meanwhile. A repetition copies only what has changed. The folder
 * `incoming` has the next copy while that is still incomplete.
 */
const DUPLICATE = `set -e
list() { find "$1" -name incoming -prune -o -type f -printf '%p %s %C@\\n'; }
before=$(list "$1")
rsync -a --whole-file --delete --modify-window=-1 --exclude=incoming "$1/" "$2"
[ -n "$before" ] && [ "$before" = "$(list "$1")" ]`;

let ids = 0;

/** The files of a volume. The host may be off. */
export function volumeFolder({ directory }: Host, name = ""): string {
  return join(directory, "../engine/data/volumes", name, name && "_data");
}

/**
 * Duplicates a store on another host, and there makes volumes of it as a failover does. They
 * replace those of the same names.
 * @throws if the store has no whole copy.
 */
export async function takeCopy(
  store: { readonly host: Host; readonly id: string },
  names: readonly string[],
  to: Host,
): Promise<void> {
  const newId = (): string => String(++ids).padStart(25, "a");
  const storeId = newId();
  await to.docker(["volume", "create", STORE_PREFIX + storeId]);
  const folders = [
    volumeFolder(store.host, STORE_PREFIX + store.id),
    volumeFolder(to, STORE_PREFIX + storeId),
  ];
  await waitUntil("the store to rest", () => to.run(["sh", "-c", DUPLICATE, "sh", ...folders]), {
    timeoutMs: 300_000,
  });
  const executor = createDockerExecutor({ nodeId: newId(), socketPath: to.engineSocket });
  const { copies, files } = (await executor.volumes!({ signal: AbortSignal.timeout(120_000) }))!;
  const stages = names.map((name) => ({ name, moveId: newId(), attempt: 1 }));
  const { damage } = (await copies.inspect(storeId)) ?? { damage: "it is empty" };
  if (damage !== undefined) {
    throw new Error(`the store on ${store.host.name} has no whole copy: ${damage}`);
  }
  await copies.unpack(storeId, stages, () => undefined, { check: "all" });
  for (const { moveId } of stages) await files.swap(moveId, { replaces: true });
  await copies.remove(storeId);
  await to.docker([
    "volume",
    "rm",
    "--force",
    ...stages.map(({ moveId }) => stagingVolumeName(moveId)),
  ]);
}
