import { refuse } from "./run.ts";
import type { Scene } from "./scene.ts";

/**
 * The swarm has stored the address, and the probes of `doctor network` pass between this node and
 * each other one.
 */
export function untilReachedAt({ swarm, machine, nodeId }: Scene, address: string): Promise<void> {
  return swarm.run.until(`${machine.name} to be reached at ${address}`, async () => {
    const { Status: status } = await swarm.ask(({ nodes }) => nodes.inspect(nodeId));
    const isThere = status.State === "ready" && status.Addr === address;
    refuse(isThere ? [] : [`it is ${status.State} at ${status.Addr}`]);
    for (const { ID: id } of (await swarm.nodes()).filter(({ ID }) => ID !== nodeId)) {
      const checks = await swarm.ask(({ nodes }) => nodes.checkPath(nodeId, id));
      refuse(checks.filter(({ level }) => level === "fault").map(({ message }) => message));
    }
  });
}
