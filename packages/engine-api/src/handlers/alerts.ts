import type { AlertsJson, AlertUrlsJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { requireControl } from "../control/control.ts";
import { readJson } from "../http/body.ts";
import { empty, json } from "../http/exchange.ts";
import { field, record } from "../json/record.ts";
import { toTime } from "../json/times.ts";
import { zeroAsAbsent, text } from "../json/values.ts";
import type { Router } from "../server/router.ts";

const urls = record("AlertUrls", {
  fields: {
    webhook: field("Webhook", zeroAsAbsent(text)),
    heartbeat: field("Heartbeat", zeroAsAbsent(text)),
  },
  isStrict: true,
});

/** The URLs to which the leader reports problems. Not part of Docker's API. */
export function addAlertHandlers(router: Router): void {
  router.serve(endpoints.inspectAlerts, "admin", async ({ ports }) => {
    const { webhook, heartbeat, open, waiting, failures } = await requireControl(ports).getAlerts();
    return json({
      Webhook: webhook,
      Heartbeat: heartbeat,
      Open: open.map((each) => ({
        Subject: each.subject,
        Cause: each.cause,
        Since: toTime(each.sinceMs),
      })),
      Waiting: waiting,
      Failures: [...failures],
    } satisfies AlertsJson);
  });
  router.serve(endpoints.setAlerts, "admin", async ({ ports, request }) => {
    await requireControl(ports).setAlerts({ urls: urls.read(await readJson(request), "") });
    return empty();
  });
  router.serve(endpoints.testAlerts, "admin", async ({ ports }) => {
    const control = requireControl(ports);
    const clusterId = (await control.getCluster()).id;
    const { webhook, heartbeat } = await control.testAlerts({ clusterId });
    return json({ Webhook: webhook, Heartbeat: heartbeat } satisfies AlertUrlsJson<number>);
  });
  router.serve(endpoints.removeAlerts, "admin", async ({ ports }) => {
    const control = requireControl(ports);
    await control.removeAlerts({ clusterId: (await control.getCluster()).id });
    return empty();
  });
}
