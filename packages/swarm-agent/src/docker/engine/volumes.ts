import { type Labels, TaskAccessError } from "@waggle/swarm-state";
import { listAt, textAt } from "../../base/json.ts";
import type { EngineClient } from "./client.ts";
import { ignoring } from "./containers.ts";
import { isRefusal } from "./errors.ts";

/** Resolves to the Engine's JSON of the volume. One that exists stays as it is. */
export function createVolume(
  engine: EngineClient,
  name: string,
  labels: Labels,
  options?: Readonly<Record<string, string>>,
): Promise<unknown> {
  const body = { Name: name, Labels: labels, DriverOpts: options };
  return engine.call("POST", "/volumes/create", { body });
}

/** The JSON of the volumes that have a label, which is `KEY` or `KEY=VALUE`. */
export async function listVolumes(
  engine: EngineClient,
  label: string,
): Promise<readonly unknown[]> {
  const query = { filters: { label: [label] } };
  return listAt(await engine.call("GET", "/volumes", { query }), "Volumes");
}

/** The Engine's JSON of a volume. `undefined` if it does not exist. */
export function inspectVolume(
  engine: EngineClient,
  name: string,
  signal?: AbortSignal,
): Promise<unknown> {
  return engine.call("GET", volumePath(name), { signal }).catch(ignoring(isNoSuchVolume));
}

/** Fails if a container has mounted the volume. */
export async function deleteVolume(engine: EngineClient, name: string): Promise<void> {
  await engine.call("DELETE", volumePath(name)).catch(ignoring(isNoSuchVolume));
}

/** As {@link inspectVolume}. @throws TaskAccessError `not-found` */
export async function requireVolume(
  engine: EngineClient,
  name: string,
  signal?: AbortSignal,
): Promise<unknown> {
  const volume = await inspectVolume(engine, name, signal);
  if (volume !== undefined) return volume;
  throw new TaskAccessError("not-found", `the Docker Engine has no volume ${name}`);
}

/** Whether the volume with this JSON is a plain folder. Others show their files only while a container has them. */
export function isLocalVolume(volume: unknown): boolean {
  return textAt(volume, "Driver") === "local" && textAt(volume, "Options", "type") === "";
}

/** The folder with the files of the volume with this JSON. Empty if there is no volume. */
export function mountpointOf(volume: unknown): string {
  return textAt(volume, "Mountpoint");
}

function volumePath(name: string): string {
  return `/volumes/${encodeURIComponent(name)}`;
}

function isNoSuchVolume(error: unknown): boolean {
  return isRefusal(error, 404, /no such volume/i);
}
