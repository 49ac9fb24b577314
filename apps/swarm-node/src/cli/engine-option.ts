import { statSync } from "node:fs";
import { resolve } from "node:path";
import { InvalidArgumentError } from "commander";
import type { NodeOptions } from "@waggle/node";
import {
  awaitEngine,
  behindNode,
  type EngineSearch,
  findEngine,
  MOVED_ENGINE_SOCKET,
} from "@waggle/node/host";
import type { CliIo } from "../io/cli-io.ts";

/** Reads the option `--engine`. Without it, looks for an Engine. @throws InvalidArgumentError */
export async function engineSocket(
  given: string | undefined,
  search: EngineSearch,
): Promise<string | undefined> {
  if (given === "none") return undefined;
  if (given === undefined) return findEngine(search);
  const path = behindNode(resolve(given.replace(/^unix:\/\//, "")));
  // If there is no file yet, the Engine may start later.
  const isOther = statSync(path, { throwIfNoEntry: false })?.isSocket() === false;
  if (given !== "" && !isOther) return path;
  throw new InvalidArgumentError(
    `--engine needs the Unix socket of a Docker Engine, or none: "${given}" is not a socket.`,
  );
}

/** The same for a node, which keeps looking while there is no Engine. @throws InvalidArgumentError */
export async function engineOfNode(
  options: { readonly engine?: string; readonly takeDockerSocket: boolean },
  ownSocket: string,
  { env, signal }: CliIo,
): Promise<Pick<NodeOptions, "engineSocket" | "lateEngine">> {
  // A new Engine has the usual socket for a moment, until the node takes it.
  const usualSocket = options.takeDockerSocket ? MOVED_ENGINE_SOCKET : undefined;
  const search = { env, ownSocket, usualSocket };
  const found = await engineSocket(options.engine, search);
  if (found !== undefined || options.engine !== undefined) return { engineSocket: found };
  return { engineSocket: undefined, lateEngine: awaitEngine(() => findEngine(search), signal) };
}
