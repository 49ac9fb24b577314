import { expect, test } from "vitest";
import { outageLines } from "../../src/deploy/outage.ts";

test("a worker that stops first is no outage to avoid", () => {
  expect(outageLines({ Cause: "order", IsWorker: true })).toEqual([
    "the old task stops first, since it serves no port",
  ]);
});

test("the plan says why a service is unavailable, whether requests wait, and what helps", () => {
  expect(outageLines({ Cause: "volume", Subject: "blog_uploads", HoldMs: 30_000 })).toEqual([
    "unavailable while it restarts (it has the volume blog_uploads); routes hold requests for up to 30 s",
    "to avoid that, set `deploy.update_config.order: start-first` if two tasks can share it (databases cannot)",
  ]);
  expect(outageLines({ Cause: "recreated", HoldMs: 0 })).toEqual([
    "unavailable while it restarts (the service is created again)",
  ]);
});

test("the plan does not advise publishing a port that is bound to loopback", () => {
  expect(outageLines({ Cause: "port", Subject: "5432", NeedsHost: true })).toEqual([
    "unavailable while it restarts (it has port 5432 of its host)",
  ]);
});
