import type { ServerResponse } from "node:http";
import { expect, test } from "vitest";
import { INFO_INTERVAL_MS } from "../../../src/docker/engine/info-watch.ts";
import { setupDocker } from "../../support/docker.ts";
import { reply } from "../../support/fake-engine.ts";

const plugin = (Name: string, type: string, Enabled = true): object => ({
  Name,
  Enabled,
  Config: { Interface: { Types: [`docker.${type}/1.0`] } },
});

test("new plugins and labels are reported while the Engine runs", async () => {
  const { engine, executor, clock } = await setupDocker();
  let reported: unknown;
  await executor.open!({ onChange: () => (reported = executor.describe!()) });
  const installed = [
    plugin("store:latest", "volumedriver"),
    plugin("disabled:latest", "volumedriver", false),
    plugin("weave:2", "networkdriver"),
    plugin("loki:latest", "logdriver"),
    plugin("opa:latest", "authz"),
  ];
  engine.routes.set("GET /plugins", (_call, response) => reply(response, 200, installed));
  Object.assign(engine.info, {
    Labels: ["disk=nvme"],
    Plugins: { Network: ["weave:2", "bridge"] },
  });
  const look = async (): Promise<unknown> => {
    await clock.advance(INFO_INTERVAL_MS / 10);
    return reported;
  };
  await expect.poll(look, { interval: 10 }).toMatchObject({
    labels: { disk: "nvme" },
    plugins: [
      { type: "Volume", name: "store:latest" },
      { type: "Network", name: "bridge" },
      { type: "Network", name: "weave:2" },
      { type: "Log", name: "loki:latest" },
    ],
  });
});

test("a reload of the Engine is reported at once", async () => {
  const { engine, executor } = await setupDocker();
  const streams: ServerResponse[] = [];
  engine.routes.set("GET /events", ({ query }, response) => {
    response.flushHeaders();
    if (query.get("filters")!.includes('"daemon"')) streams.push(response);
  });
  await executor.open!({ onChange: () => undefined });
  await expect.poll(() => streams).toHaveLength(1);
  engine.info["Labels"] = ["disk=nvme"];
  streams[0]!.write(`${JSON.stringify({ Type: "daemon", Action: "reload" })}\n`);
  await expect.poll(() => executor.describe!()?.labels).toEqual({ disk: "nvme" });
});
