import { defaultTaskSpec } from "@waggle/swarm-state";
import { VOLUMES_FEATURE } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { spec, StagedSwarm } from "../../../explain/staged-swarm.ts";
import { idOf } from "../../../support/samples.ts";
import { asUser, inStack } from "./as-user.ts";

const engine = { version: "28", labels: {}, executors: ["docker"], features: [VOLUMES_FEATURE] };

test("the role deploy imports only the first data of its own volumes", async () => {
  const swarm = await StagedSwarm.start([]);
  await swarm.join("a", { engine });
  const mounts = [{ type: "volume", source: "shop_used", target: "/a", readOnly: false }] as const;
  const labels = { ...inStack("shop").labels, "waggle.pin-volumes": "true" };
  await swarm.deploy(spec(1, defaultTaskSpec({ image: "postgres", mounts }), { labels }));
  const volumes = { items: [{ name: "shop_left", identity: "b" }] };
  await swarm.join("b", { engine: { ...engine, volumes } });
  const move = (name: string, more = {}) =>
    asUser(swarm.api, "moveVolume", { name, nodeId: idOf("a"), uploadId: idOf("upload"), ...more });
  for (const [name, more] of [
    ["blog_new", {}],
    ["shop_used", {}],
    ["shop_left", {}],
    ["shop_new", { replace: true }],
    ["shop_new", { uploadId: undefined, withoutCopy: true }],
  ] as const) {
    await expect(move(name, more), name).rejects.toMatchObject({ code: "permission-denied" });
  }
  expect(await move("shop_new")).toMatchObject({ move: { toNodeId: idOf("a") } });
});
