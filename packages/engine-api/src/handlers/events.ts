import { requireAccess } from "../access/access.ts";
import { requireControl } from "../control/control.ts";
import { proxyEvents } from "../engine/network-names.ts";
import { unimplemented } from "../errors.ts";
import { readEventRequest } from "../events/event-request.ts";
import { streamEvents } from "../events/stream-events.ts";
import { createTimeSlicer } from "../http/time-slicer.ts";
import type { Router } from "../server/router.ts";

/** Time for which events are written before yielding to the event loop. */
const EVENT_TURN_MS = 5;

/** Events of the swarm, on managers, and those of the node's Docker Engine. */
export function addEventHandlers(router: Router): void {
  const timeSlicer = createTimeSlicer(EVENT_TURN_MS);
  router.on("GET", "/events", "read", (exchange) => {
    const { ports } = exchange;
    const request = readEventRequest(exchange.query);
    if (!request.kinds.tasks && !request.kinds.others) {
      requireAccess(exchange.caller, "admin", "read the events of the node's Docker Engine");
      return proxyEvents(exchange);
    }
    const port = ports.events?.();
    if (port !== undefined) return streamEvents(exchange, { ...port, request, timeSlicer });
    if (request.wantsLocal && ports.engine?.() !== undefined) return proxyEvents(exchange);
    // There is no event source. Fail, or the client would wait forever.
    requireControl(ports);
    throw unimplemented("this node does not record events of the swarm");
  });
}
