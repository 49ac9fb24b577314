import { type Labels, TaskAccessError } from "@waggle/swarm-state";
import { at, listAt, textAt } from "../../base/json.ts";
import type { EngineClient } from "./client.ts";
import { labelsOf } from "./container.ts";
import { ignoring } from "./containers.ts";
import { isRefusal } from "./errors.ts";

/** A volume, as the Docker Engine describes it. */
export interface EngineVolume {
  readonly name: string;
  /** The folder with its files. A volume plugin may leave it empty. */
  readonly mountpoint: string;
  /**
   * Whether the volume is a plain folder: the `local` driver without a mount type such as NFS.
   * Other volumes show their files only while a container mounts them.
   */
  readonly isLocal: boolean;
  readonly createdAt: string;
  readonly labels: ReadonlyMap<string, string>;
  /** The options of its driver. */
  readonly options: ReadonlyMap<string, string>;
  /** Only `/system/df` reports the size. */
  readonly bytes: number | undefined;
}

/** Creates a volume. An existing one is left unchanged. */
export async function createVolume(
  engine: EngineClient,
  name: string,
  labels: Labels,
  options?: Readonly<Record<string, string>>,
): Promise<EngineVolume> {
  const body = { Name: name, Labels: labels, DriverOpts: options };
  return parseVolume(await engine.call("POST", "/volumes/create", { body }));
}

/** All volumes, or those with a `label`, which is `KEY` or `KEY=VALUE`. */
export async function listVolumes(
  engine: EngineClient,
  { label, signal }: { readonly label?: string; readonly signal?: AbortSignal } = {},
): Promise<EngineVolume[]> {
  const query = label === undefined ? {} : { filters: { label: [label] } };
  return parseVolumes(await engine.call("GET", "/volumes", { query, signal }));
}

/** `undefined` if the volume does not exist. */
export function inspectVolume(
  engine: EngineClient,
  name: string,
  signal?: AbortSignal,
): Promise<EngineVolume | undefined> {
  return engine
    .call("GET", volumePath(name), { signal })
    .then(parseVolume, ignoring(isNoSuchVolume));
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
): Promise<EngineVolume> {
  const volume = await inspectVolume(engine, name, signal);
  if (volume !== undefined) return volume;
  throw new TaskAccessError("not-found", `the Docker Engine has no volume ${name}`);
}

/** The volumes in a response of `/volumes` or `/system/df`. */
export function parseVolumes(response: unknown): EngineVolume[] {
  return listAt(response, "Volumes").map(parseVolume);
}

function parseVolume(json: unknown): EngineVolume {
  const size = at(json, "UsageData", "Size");
  return {
    name: textAt(json, "Name"),
    mountpoint: textAt(json, "Mountpoint"),
    isLocal: textAt(json, "Driver") === "local" && textAt(json, "Options", "type") === "",
    createdAt: textAt(json, "CreatedAt"),
    labels: labelsOf(json, "Labels"),
    options: labelsOf(json, "Options"),
    bytes: typeof size === "number" && size >= 0 ? size : undefined,
  };
}

function volumePath(name: string): string {
  return `/volumes/${encodeURIComponent(name)}`;
}

function isNoSuchVolume(error: unknown): boolean {
  return isRefusal(error, 404, /no such volume/i);
}
