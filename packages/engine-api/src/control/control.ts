import type { ControlApi } from "@waggle/swarm-manager";
import { EngineApiError } from "../errors.ts";
import type { EnginePorts } from "../ports.ts";

const NO_MEMBER =
  'Use "docker swarm init" or "docker swarm join" to connect this node to swarm and try again.';
const NO_MANAGER =
  "Worker nodes can't be used to view or modify cluster state. Please run this command on a manager node or promote" +
  " the current node to a manager.";

/**
 * Returns the swarm's control API, or throws Docker's error if this node is not a manager. A
 * manager without a known leader returns its API too, which waits for the next leader.
 * @throws EngineApiError `status`, 503 by default.
 */
export function requireControl(ports: EnginePorts, status = 503): ControlApi {
  const control = ports.control();
  if (control !== undefined) return control;
  const { state, error } = ports.swarm.status();
  if (state === "locked") throw new EngineApiError(503, error);
  const why = state === "error" ? error : state === "inactive" ? NO_MEMBER : NO_MANAGER;
  throw new EngineApiError(status, `This node is not a swarm manager. ${why}`);
}
