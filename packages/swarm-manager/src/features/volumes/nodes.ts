import { TaskAccessError } from "@waggle/swarm-state";
import type { OpenVolumes } from "../../ports/volumes.ts";

/** The default for a manager without the option `openVolumes`. */
export const noVolumes: OpenVolumes = () => {
  throw new TaskAccessError("unimplemented", "this manager cannot reach the volumes of nodes");
};
