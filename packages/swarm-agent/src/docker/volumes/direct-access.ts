import { listAt } from "../../base/json.ts";
import { ignoreCodes, pathExists } from "../../system/files.ts";
import { isRoot } from "../../system/processes.ts";
import type { EngineClient } from "../engine/client.ts";
import { createVolume, deleteVolume } from "../engine/volumes.ts";
import { hasGnuTar } from "./tar.ts";

/**
 * Says why this process cannot work on the folders of the Engine's volumes, or returns `undefined`
 * if it can. Calls must not overlap, because they create the same volume.
 * @throws EngineError
 */
export async function checkDirectAccess(
  engine: EngineClient,
  nodeId: string,
): Promise<string | undefined> {
  if (process.platform !== "linux" || !isRoot()) return "it does not run as root on Linux";
  if (!(await hasGnuTar())) return "it has no GNU tar";
  if (await mapsUserIds(engine)) return "its Docker Engine maps user ids";
  if (!(await canSeeFolders(engine, nodeId))) {
    return "it cannot see the folders of its Docker Engine";
  }
  return undefined;
}

/** If the Engine maps user ids, only the Engine can translate the owners of files. */
async function mapsUserIds(engine: EngineClient): Promise<boolean> {
  const options = listAt(await engine.call("GET", "/info"), "SecurityOptions");
  return options.some((option) => /^name=(userns|rootless)/.test(String(option)));
}

/**
 * Whether this process can see the Engine's volume folders. It probes with a new volume, because an
 * existing volume's path may also exist here although the Engine runs in a virtual machine.
 */
async function canSeeFolders(engine: EngineClient, nodeId: string): Promise<boolean> {
  const name = `waggle-probe-${nodeId}`;
  const probe = await createVolume(engine, name, {});
  const isVisible = await pathExists(probe.mountpoint)
    .catch(ignoreCodes("EACCES"))
    .finally(() => deleteVolume(engine, name));
  return isVisible === true;
}
