import { createRandom } from "@waggle/simkit";
import { SimulatedTasks } from "../../src/testing/tasks.ts";
import { VirtualTime } from "../../src/testing/time.ts";
import { openVolumeNode, type VolumeDisk, type VolumeNode } from "./volume-node.ts";

/** Runs `work` in virtual time, on a simulated node without volumes. */
export async function withSimulatedNode<T>(work: (node: VolumeNode) => Promise<T>): Promise<T> {
  const time = new VirtualTime();
  const tasks = new SimulatedTasks({
    hostname: "h1",
    random: createRandom(1),
    now: () => time.nowMs,
    setTimer: (delayMs, run) => time.setTimer(delayMs, run),
    isTroubled: () => false,
    onProgram: () => undefined,
  });
  const { volumes } = tasks;
  const disk: VolumeDisk = {
    largeContent: "a large content",
    write: (name, content) => Promise.resolve(void volumes.contents.set(name, content)),
    delete: (name) => Promise.resolve(void volumes.contents.delete(name)),
    contents: () => Promise.resolve(Object.fromEntries(volumes.contents)),
    reportedStores: () => {
      const ids = volumes.stores.inventory()?.map(({ storeId }) => storeId);
      return Promise.resolve([...new Set(ids)].sort());
    },
    damage: (storeId) => {
      volumes.stores.damage(storeId);
      return Promise.resolve();
    },
    removeTar: () => void (volumes.obstacle = "it has no GNU tar"),
  };
  const executors = tasks.executors({ call: (call) => Promise.resolve().then(call) });
  const executor = executors.find(({ name }) => name === "docker")!;
  return time.settle(work(await openVolumeNode(executor, disk, "postgres")));
}
