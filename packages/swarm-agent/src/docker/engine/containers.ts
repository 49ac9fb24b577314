import { at, entriesAt, listAt, numberAt, textAt } from "../../base/json.ts";
import type { RunningContainer, StepOptions, UsageReading } from "../../executor.ts";
import { NODE_LABEL, TASK_LABEL } from "../labels.ts";
import { CALL_TIMEOUT_MS } from "../limits.ts";
import type { EngineClient } from "./client.ts";
import { type Container, labelsOf, readContainer } from "./container.ts";
import { isRefusal, toStepError } from "./errors.ts";

/** Additional time for the Engine to stop a container after the grace period. */
const STOP_MARGIN_MS = 20_000;

export interface ListedContainer {
  readonly id: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly status: string;
  readonly networks: readonly string[];
  /** Whether a health check has completed. */
  readonly isChecked: boolean;
}

interface Options {
  readonly signal?: AbortSignal | undefined;
}

/** Returns `undefined` if the container does not exist. */
export async function inspectContainer(
  engine: EngineClient,
  name: string,
  { signal }: Options = {},
): Promise<Container | undefined> {
  return engine
    .call("GET", `${pathOf(name)}/json`, { signal })
    .then(readContainer, ignoring(isNoSuchContainer));
}

/** Lists the containers that match the filters, including stopped ones. */
export async function listContainers(
  engine: EngineClient,
  filters: Readonly<Record<string, readonly string[]>>,
  { signal }: Options = {},
): Promise<readonly ListedContainer[]> {
  const query = { all: 1, filters };
  const answer = await engine.call("GET", "/containers/json", { query, signal });
  return listAt(answer).map((item) => ({
    id: textAt(item, "Id"),
    labels: labelsOf(item, "Labels"),
    status: textAt(item, "State"),
    networks: entriesAt(item, "NetworkSettings", "Networks").map(([name]) => name),
    isChecked: /\((?:un)?healthy\)/.test(textAt(item, "Status")),
  }));
}

/** Starts the container. Does nothing if it runs already. */
export async function startContainer(engine: EngineClient, name: string): Promise<void> {
  await engine.starts.run(() => engine.call("POST", `${pathOf(name)}/start`));
}

/**
 * Sends the container's stop signal, and SIGKILL after the grace period. Resolves when it has
 * ended.
 */
export async function stopContainer(
  engine: EngineClient,
  name: string,
  { signal, graceSeconds }: Options & { readonly graceSeconds: number },
): Promise<void> {
  const timeoutMs = CALL_TIMEOUT_MS + STOP_MARGIN_MS + graceSeconds * 1000;
  await engine
    .call("POST", `${pathOf(name)}/stop`, { query: { t: graceSeconds }, signal, timeoutMs })
    .catch(ignoring(isNoSuchContainer));
}

/** Does nothing if the container does not run. */
export async function killContainer(engine: EngineClient, name: string): Promise<void> {
  const hasEnded = (error: unknown): boolean =>
    isNoSuchContainer(error) || isRefusal(error, 409, /not running|can only kill running/i);
  await engine
    .call("POST", `${pathOf(name)}/kill`, { query: { signal: "KILL" } })
    .catch(ignoring(hasEnded));
}

/**
 * Kills and removes the container. Also removes its anonymous volumes, unless `keepsVolumes` is
 * set. Does nothing if it does not exist.
 */
export async function removeContainer(
  engine: EngineClient,
  name: string,
  { keepsVolumes = false }: { readonly keepsVolumes?: boolean | undefined } = {},
): Promise<void> {
  const isGone = (error: unknown): boolean =>
    isNoSuchContainer(error) || isRefusal(error, 409, /already in progress/i);
  await engine
    .call("DELETE", pathOf(name), { query: { force: 1, v: keepsVolumes ? 0 : 1 } })
    .catch(ignoring(isGone));
}

/** Creates a temporary container from an image, inspects it and removes it. It is never started. */
export async function inspectTemporaryContainer(
  engine: EngineClient,
  name: string,
  image: string,
): Promise<unknown> {
  // A node that was killed may have left it.
  await removeContainer(engine, name);
  const body = { Image: image, Cmd: ["true"], HostConfig: { NetworkMode: "none" } };
  await engine.call("POST", "/containers/create", { query: { name }, body });
  return engine.call("GET", `${pathOf(name)}/json`).finally(() => removeContainer(engine, name));
}

export function pathOf(container: string): string {
  return `/containers/${encodeURIComponent(container)}`;
}

export function isNoSuchContainer(error: unknown): boolean {
  return isRefusal(error, 404, /no such container|no container with name or id/i);
}

/** For `.catch`: the result is `undefined` after an expected error. */
export function ignoring(isExpected: (error: unknown) => boolean): (error: unknown) => undefined {
  return (error) => {
    if (!isExpected(error)) throw error;
  };
}

/**
 * Lists the running containers. Includes paused and restarting containers.
 * @throws ExecutorError.
 */
export async function listRunningContainers(
  engine: EngineClient,
  nodeId: string,
  { signal }: StepOptions,
): Promise<readonly RunningContainer[]> {
  const answer = await engine
    .call("GET", "/containers/json", { signal })
    .catch((error: unknown) => {
      throw toStepError(error, "temporary", "listing containers failed: ");
    });
  return listAt(answer).map((item) => {
    const labels = Object.fromEntries(labelsOf(item, "Labels"));
    // Links give a container further names, such as `/web/db`.
    const name = listAt(item, "Names").find((each) => String(each).lastIndexOf("/") <= 0);
    return {
      name: typeof name === "string" ? name.replace("/", "") : textAt(item, "Id"),
      taskId: labels[NODE_LABEL] === nodeId ? labels[TASK_LABEL] : undefined,
      labels,
      mounts: listAt(item, "Mounts").flatMap(mountOf),
    };
  });
}

function mountOf(mount: unknown): RunningContainer["mounts"] {
  const type = textAt(mount, "Type");
  if (type !== "volume" && type !== "bind") return [];
  const source = textAt(mount, type === "volume" ? "Name" : "Source");
  return [{ type, source, readOnly: at(mount, "RW") === false }];
}

/** Measures a container as `docker stats` does. `undefined` if it does not run. */
export async function readContainerUsage(
  engine: EngineClient,
  name: string,
  { signal }: StepOptions,
): Promise<UsageReading | undefined> {
  const query = { stream: 0, "one-shot": 1 };
  const stats = await engine.call("GET", `${pathOf(name)}/stats`, { query, signal });
  const cpuNanos = numberAt(stats, "cpu_stats", "cpu_usage", "total_usage");
  if (cpuNanos === 0) return undefined;
  const memory = (...path: readonly string[]): number => numberAt(stats, "memory_stats", ...path);
  // The page cache is reclaimable. cgroup v1 and v2 name it differently.
  const cache = memory("stats", "total_inactive_file") || memory("stats", "inactive_file");
  return { cpuMs: cpuNanos / 1e6, memoryBytes: Math.max(0, memory("usage") - cache) };
}
