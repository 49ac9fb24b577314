import { stat } from "node:fs/promises";
import type { EngineClient } from "../engine/client.ts";
import { listAt, textAt } from "../engine/json.ts";
import { createVolume, deleteVolume } from "./engine-calls.ts";
import { hasGnuTar } from "./tar.ts";

/** Why this process cannot work on the folders of the Engine's volumes. `undefined` if it can. One call at a time. @throws EngineError */
export async function findObstacle(
  engine: EngineClient,
  nodeId: string,
): Promise<string | undefined> {
  if (process.platform !== "linux" || process.getuid?.() !== 0)
    return "it does not run as root on Linux";
  if (!(await hasGnuTar())) return "it has no GNU tar";
  const info = await engine.call("GET", "/info");
  // Only the Engine can translate the owners.
  if (listAt(info, "SecurityOptions").some((each) => /^name=(userns|rootless)/.test(String(each))))
    return "its Docker Engine maps user ids";
  // The path of an existing volume may also exist here, if the Engine runs in a virtual machine.
  const name = `waggle-probe-${nodeId}`;
  const folder = textAt(await createVolume(engine, name, {}), "Mountpoint");
  const isVisible = await stat(folder).then(Boolean, () => false);
  await deleteVolume(engine, name);
  return isVisible ? undefined : "it cannot see the folders of its Docker Engine";
}
