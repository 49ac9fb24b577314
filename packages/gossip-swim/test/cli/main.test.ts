import { expect, onTestFinished, test } from "vitest";
import { startSerfMember } from "../../src/serf/index.ts";
import { startOurs } from "../long/interop/our-agent.ts";
import { eventually } from "../node/open-sockets.ts";

test("a second SIGINT ends an agent that is still leaving", async () => {
  const listen = { host: "127.0.0.1", port: 0 };
  const peer = await startSerfMember({ name: "a", listen });
  onTestFinished(() => peer.close());
  const address = `${peer.address.host}:${peer.address.port}`;
  // Slow to spread its word, so that it is still at it.
  const more = ["--serf", "--profile=wan", `--join=${address}`];
  const agent = await startOurs({ name: "b", at: "127.0.0.1" }, ...more);
  await eventually(() => peer.member("b")?.status).toBe("alive");
  await eventually(() => agent.view("a")).toMatchObject({ status: "alive" });
  const ended = agent.interrupt();
  await eventually(() => peer.member("b")?.status).toBe("leaving");
  void agent.interrupt();
  expect(await ended).toBeNull();
  expect(peer.member("b")?.status).toBe("leaving");
});
