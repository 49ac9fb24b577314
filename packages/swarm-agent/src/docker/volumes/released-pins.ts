import { appendFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Task, VolumeDeparture } from "@waggle/swarm-state";
import { ExecutorError, textOf } from "../../errors.ts";
import { ignoreCodes, readText, syncEntries } from "../../system/files.ts";
import type { EngineVolume } from "../engine/volumes.ts";

/**
 * The file that lists a volume's released pins, one `SINCE NODE` per line. It is next to the
 * mountpoint, so it is deleted with the volume.
 */
function fileOf(volume: EngineVolume): string {
  return join(dirname(volume.mountpoint), "waggle-left");
}

/** Records that the volume was unpinned from this node. */
export async function recordReleasedPin(
  volume: EngineVolume,
  { sinceMs, to }: VolumeDeparture,
): Promise<void> {
  await appendFile(fileOf(volume), `${sinceMs} ${to}\n`);
  await syncEntries(fileOf(volume));
  await syncEntries(dirname(volume.mountpoint));
}

/** Rejects a released pin, which managers with stale state may still use. @throws ExecutorError */
export async function requireCurrentPin(volume: EngineVolume, { pins = [] }: Task): Promise<void> {
  const { name } = volume;
  const pin = pins.find((each) => each.name === name);
  if (pin === undefined) return;
  const lines = await readDepartures(volume);
  const prefix = `${pin.sinceMs} `;
  const departure = lines.find((line) => line.startsWith(prefix));
  if (departure === undefined) return;
  const to = departure.slice(prefix.length);
  throw new ExecutorError(
    "start-failed",
    `volume ${name} has moved from this node to ${to}, but the managers have lost that change. Use the newer data with` +
      ` \`swarm-node volume move ${name} ${to} --no-copy\`, or name this node there to accept its old copy`,
  );
}

async function readDepartures(volume: EngineVolume): Promise<string[]> {
  try {
    // A node without root may not enter the folder, so it has written no records.
    const text = await readText(fileOf(volume)).catch(ignoreCodes("EACCES"));
    return text?.split("\n") ?? [];
  } catch (cause) {
    const message = `cannot tell whether volume ${volume.name} has moved to another node: ${textOf(cause)}. Check the disk of ${fileOf(volume)}`;
    throw new ExecutorError("temporary", message, { cause });
  }
}
