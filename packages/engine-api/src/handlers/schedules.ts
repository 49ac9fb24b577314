import { json, listOf } from "../http/exchange.ts";
import { strictBooleanParameter } from "../http/query.ts";
import { findId } from "../lookups/objects.ts";
import { writeJob, writeRun } from "../objects/job.ts";
import { requireControl } from "../control/control.ts";
import type { Router } from "../server/router.ts";

/** Scheduled jobs. Not part of Docker's API. `:id` names a service. */
export function addJobRoutes(router: Router): void {
  router.on("GET", "/jobs", "read", async ({ ports }) =>
    listOf(await requireControl(ports).listJobs(), writeJob),
  );
  router.on("GET", "/jobs/:id/runs", "read", async ({ ports, params }) => {
    const control = requireControl(ports);
    const id = await findId(control, "service", params["id"] ?? "");
    return listOf(await control.listRuns(id), writeRun);
  });
  router.onStrict("/jobs/:id/run", "deploy", ["replace"], async ({ ports, params, query }) => {
    const control = requireControl(ports);
    const replace = strictBooleanParameter(query, "replace");
    const id = await findId(control, "service", params["id"] ?? "");
    const run = await control.runJob({ id, replace });
    return json(writeRun({ run, message: "", taskIds: [] }));
  });
}
