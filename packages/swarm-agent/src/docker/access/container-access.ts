import type { IncomingMessage } from "node:http";
import { TaskAccessError } from "@waggle/swarm-state";
import type { PathStat, TaskAccess, TaskAccessErrorCode } from "@waggle/swarm-state";
import { numberAt, textAt } from "../../base/json.ts";
import { textOf } from "../../errors.ts";
import { createTaskPort, type PortSource } from "../../ports/task-port.ts";
import { toTruncationError, readBody } from "../engine/connection.ts";
import { EngineError, isNotDirectory } from "../engine/errors.ts";
import { type ContainerContext, execInContainer } from "./exec.ts";

const CODES: ReadonlyMap<number, TaskAccessErrorCode> = new Map([
  [0, "unavailable"],
  [400, "invalid-argument"],
  [403, "invalid-argument"],
  [404, "not-found"],
  [409, "not-running"],
]);

/** Runs commands and copies files through the Docker Engine. */
export function createContainerAccess(context: ContainerContext, ports: PortSource): TaskAccess {
  const { engine, name, signal } = context;
  const archivePath = `/containers/${name}/archive`;
  return {
    port: (port) => createTaskPort(ports, port, signal),
    exec: (command, input) => execInContainer(context, command, input).catch(rethrow),
    stat: async (path) => {
      try {
        return statOf(await engine.stream("HEAD", archivePath, { query: { path }, signal }));
      } catch (error) {
        // The response to HEAD has no message.
        if (!(error instanceof EngineError) || error.status !== 404) return rethrow(error);
        throw new TaskAccessError("not-found", `Could not find the file ${path} in the task`);
      }
    },
    async *readArchive(path) {
      const options = { query: { path }, signal };
      const response = await engine.stream("GET", archivePath, options).catch(rethrow);
      try {
        yield* response as AsyncIterable<Buffer>;
      } catch (error) {
        rethrow(toTruncationError(error));
      }
    },
    writeArchive: async (path, archive, { copyOwner, keepTypes }) => {
      const query = {
        path,
        copyUIDGID: String(copyOwner),
        noOverwriteDirNonDir: String(keepTypes),
      };
      await engine
        .stream("PUT", archivePath, { query, archive, signal })
        .then(readBody)
        .catch(rethrow);
    },
  };
}

function statOf(response: IncomingMessage): PathStat {
  response.resume();
  const header = String(response.headers["x-docker-container-path-stat"]);
  const stat: unknown = JSON.parse(Buffer.from(header, "base64").toString("utf8"));
  return {
    name: textAt(stat, "name"),
    size: numberAt(stat, "size"),
    mode: numberAt(stat, "mode"),
    modifiedAtMs: Date.parse(textAt(stat, "mtime")) || 0,
    linkTarget: textAt(stat, "linkTarget"),
  };
}

function rethrow(cause: unknown): never {
  const code = cause instanceof EngineError ? CODES.get(cause.status) : undefined;
  const reason = isNotDirectory(cause) ? "not-a-directory" : undefined;
  throw new TaskAccessError(code ?? "failed", textOf(cause), { cause, reason });
}
