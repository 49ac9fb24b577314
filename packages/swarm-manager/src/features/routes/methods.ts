import { createTimeSlicer } from "../../clock.ts";
import type { RouteReads } from "./api.ts";
import type { ReadMethods } from "../../control/method.ts";

export const routeReads: ReadMethods<RouteReads> = {
  listRoutes: async (view, _request, { clock }) => {
    const services = [...view.listBy("service", "host", "*")];
    if (services.length === 0) return [];
    const { routeViews } = await import("./views.ts");
    const { scanServingNodes } = await import("./serving-nodes.ts");
    const slicer = clock && createTimeSlicer(clock);
    const context = { view, nowMs: clock?.now() ?? Date.now(), pause: () => slicer?.pause() };
    try {
      return await routeViews(context, services, await scanServingNodes(context));
    } finally {
      slicer?.stop();
    }
  },
};
