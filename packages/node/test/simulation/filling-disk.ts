import type { Random } from "@waggle/simkit";
import type { SimulatedSwarm } from "../../src/testing/index.ts";
import type { AlertReceiver } from "./alert-receiver.ts";

/** The longest time from a change of the disk until its message. */
const POSTED_MS = 240_000;

/** In an idle swarm, a disk fills up or hangs for a while. Returns what went wrong. */
export async function checkFillingDisk(
  swarm: SimulatedSwarm,
  receiver: AlertReceiver,
  random: Random,
): Promise<string | undefined> {
  const { disk, name } = swarm.leader!;
  const isOpen = (): boolean => [...receiver.open.keys()].some((key) => key.includes("disk space"));
  const becomes = async (wanted: boolean): Promise<boolean> => {
    const endMs = swarm.nowMs + POSTED_MS;
    while (isOpen() !== wanted && swarm.nowMs < endMs) await swarm.advance(1_000);
    return isOpen() === wanted;
  };
  const before = disk.freeDataBytes;
  disk.freeDataBytes = random.chance(0.2) ? undefined : random.pick([0, 9e9]);
  if (!(await becomes(true))) return `the disk of ${name} causes no alert`;
  disk.freeDataBytes = before;
  return (await becomes(false)) ? undefined : `the alert for the disk of ${name} does not end`;
}
