import { endpoints } from "@waggle/client/internal/endpoints";
import { authorizeTaskAccess } from "../control/audit.ts";
import { requireControl } from "../control/control.ts";
import { EngineApiError, unimplemented } from "../errors.ts";
import { abortSignalOnClose } from "../http/stream-writer.ts";
import { accessTask, requireRunningTask } from "../lookups/tasks.ts";
import type { Router } from "../server/router.ts";

/** Forwards connections to a port of a task. Not part of Docker's API. */
export function addPortForwardHandlers(router: Router): void {
  const usage = { connections: 0 };
  router.serve(endpoints.forwardPort, "deploy", async (exchange) => {
    const { ports, params, query, upgrade } = exchange;
    const task = await requireRunningTask(requireControl(ports), params.id);
    const port = readPort(query.get("port") ?? "");
    await authorizeTaskAccess(exchange, "port-forward", task, { port: String(port) });
    if (upgrade === undefined) {
      throw new EngineApiError(400, "the request must upgrade its connection");
    }
    const openPort = async (signal: AbortSignal) => {
      const opened = (await accessTask(ports, task, signal)).port?.(port);
      if (opened === undefined) throw unimplemented("this node does not forward ports");
      return opened;
    };
    await (await openPort(abortSignalOnClose(upgrade))).check();
    const { serveForward } = await import("../exec/serve-forward.ts");
    serveForward({ response: exchange.response, upgrade, openPort, usage });
    return { type: "handled" };
  });
}

function readPort(text: string): number {
  if (/^[1-9]\d{0,4}$/.test(text) && Number(text) <= 65_535) return Number(text);
  throw new EngineApiError(400, `invalid value for "port": ${text}`);
}
