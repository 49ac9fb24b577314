import { CALL_TIMEOUT_MS, STOP_MARGIN_MS } from "../limits.ts";
import type { EngineClient } from "./client.ts";
import { type Container, labelsOf, readContainer } from "./container.ts";
import { isRefusal } from "./errors.ts";
import { entriesAt, listAt, textAt } from "./json.ts";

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

/** Sends the container's stop signal, and SIGKILL after the grace period. Resolves when it has ended. */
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

/** Kills and removes the container with its anonymous volumes, unless it keeps them. Does nothing if it does not exist. */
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
