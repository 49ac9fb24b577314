import type { Task, TaskAccess } from "@waggle/swarm-state";
import { authorizeTaskAccess } from "../control/audit.ts";
import { EngineApiError } from "../errors.ts";
import { streamBody } from "../http/body.ts";
import { empty, type Exchange, type Reply } from "../http/exchange.ts";
import { booleanParameter } from "../http/query.ts";
import { createStreamWriter, abortSignalOnClose } from "../http/stream-writer.ts";
import { toTime } from "../json/times.ts";
import { ARCHIVE_HELD_BYTES } from "../limits.ts";
import { accessTask, taskHandler } from "../lookups/tasks.ts";
import type { Router } from "../server/router.ts";

/**
 * `docker cp` to and from tasks on any node. Requests for other containers go to the node's Docker
 * Engine.
 */
export function addArchiveHandlers(router: Router): void {
  router.on("HEAD", "/containers/:id/archive", "deploy", taskHandler(stat));
  router.on("GET", "/containers/:id/archive", "deploy", taskHandler(read));
  router.on("PUT", "/containers/:id/archive", "deploy", taskHandler(write));
}

async function stat(exchange: Exchange, task: Task): Promise<Reply> {
  await setStatHeader(exchange, await open(exchange, task));
  return empty();
}

async function read(exchange: Exchange, task: Task): Promise<Reply> {
  const { response } = exchange;
  const access = await open(exchange, task);
  await setStatHeader(exchange, access);
  // An error before the first write replaces this header, see `sendError`. A later error can only
  // close the connection.
  response.setHeader("Content-Type", "application/x-tar");
  const writer = createStreamWriter(response);
  const held: Uint8Array[] = [];
  let bytes = 0;
  for await (const data of access.readArchive(pathOf(exchange))) {
    held.push(data);
    bytes += data.length;
    if (bytes > ARCHIVE_HELD_BYTES) await writer.write(Buffer.concat(held.splice(0)));
  }
  response.end(Buffer.concat(held));
  return { type: "handled" };
}

async function write(exchange: Exchange, task: Task): Promise<Reply> {
  const { request, query } = exchange;
  const path = pathOf(exchange);
  const access = await open(exchange, task);
  await streamBody(request, (archive) =>
    access.writeArchive(path, archive, {
      copyOwner: booleanParameter(query, "copyUIDGID"),
      keepTypes: booleanParameter(query, "noOverwriteDirNonDir"),
    }),
  );
  return empty();
}

/** Opens access to the task until the client disconnects. */
async function open(exchange: Exchange, task: Task): Promise<TaskAccess> {
  const signal = abortSignalOnClose(exchange.response);
  await authorizeTaskAccess(exchange, "copy", task);
  return accessTask(exchange.ports, task, signal);
}

async function setStatHeader(exchange: Exchange, access: TaskAccess): Promise<void> {
  const { modifiedAtMs, ...rest } = await access.stat(pathOf(exchange));
  const text = JSON.stringify({ ...rest, mtime: toTime(modifiedAtMs) });
  exchange.response.setHeader("X-Docker-Container-Path-Stat", Buffer.from(text).toString("base64"));
}

function pathOf({ query }: Exchange): string {
  const path = query.get("path") ?? "";
  if (path === "") throw new EngineApiError(400, "bad parameter: path cannot be empty");
  return path;
}
