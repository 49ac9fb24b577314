import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { createSystemClock } from "../../src/clock.ts";
import { AgentLogs } from "../../src/logs/agent-logs.ts";
import { RetainedLogStore } from "../../src/logs/store.ts";

const TASK = "aon9t62a53s3d93h0kl4o3zhk";
/** As a node wrote it. Later releases must read it, or they would delete it as damaged. */
const FILE = `{"origin":{"taskId":"${TASK}","serviceId":"27iukn1hb83t910m0tbmrw1ae","service":"loop","replica":1},"createdAtMs":1798830929498,"keptAtMs":1798830930410,"failedAtMs":1798830929529,"isFirstFailure":true}
{"s":"stdout","t":1798830929527,"m":"started"}
`;

test("a kept log of the first format is found", async ({ signal }) => {
  const folder = await mkdtemp(join(tmpdir(), "waggle-kept-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, TASK), FILE);
  const clock = createSystemClock();
  const logs = new AgentLogs({ store: new RetainedLogStore(folder, clock), clock, held: () => [] });
  const found = [];
  for await (const each of logs.search({ names: ["loop"], text: "start" }, signal)) {
    found.push(each);
  }
  expect(found).toMatchObject([
    { origin: { taskId: TASK, replica: 1 }, lines: [{ text: Buffer.from("started") }] },
  ]);
});
