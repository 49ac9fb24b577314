// @module-tag serf
import { expect, onTestFinished, test } from "vitest";
import { startSerfMember } from "../../../src/serf/index.ts";
import { HOST } from "../../node/open-sockets.ts";
import { startSerf } from "./serf-agent.ts";

const PATIENT = { interval: 200, timeout: 60_000 };

test("Serf is a full member of a cluster with batches and local suspicions", async () => {
  const serf = await startSerf({ name: "serf", at: HOST });
  const ours: Awaited<ReturnType<typeof startSerfMember>>[] = [];
  for (let at = 0; at < 36; at++) {
    const member = await startSerfMember({
      name: `ours-${at}`,
      listen: { host: HOST, port: 0 },
      config: { localSuspicions: true, suspicionScaleMin: 2 },
      hooks: { distributors: () => ["ours-0"] },
    });
    onTestFinished(() => member.close());
    await member.join([
      ours[0]?.address ?? { host: HOST, port: Number(serf.address.split(":")[1]) },
    ]);
    ours.push(member);
  }
  await expect.poll(() => serf.view("ours-35"), PATIENT).toMatchObject({ status: "alive" });
  await ours.pop()!.close();
  await expect.poll(() => serf.view("ours-35"), PATIENT).toMatchObject({ status: "failed" });
  await serf.kill();
  const views = () =>
    ours.map((each) => each.members().find(({ name }) => name === "serf")?.status);
  await expect.poll(views, PATIENT).toEqual(ours.map(() => "failed"));
}, 180_000);
