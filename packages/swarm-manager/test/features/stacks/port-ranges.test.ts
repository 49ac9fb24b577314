import { expect, test } from "vitest";
import { service, stack, StagedStack } from "./staged-stack.ts";

test("a plan names a range of ports once", async () => {
  const run = await StagedStack.start();
  await run.deploy(stack([service("turn")]));
  const ports = Array.from(
    { length: 200 },
    (_, at) =>
      ({
        name: "",
        protocol: "udp",
        publishMode: "ingress",
        publishedPort: 2000 + at,
        targetPort: 2000 + at,
      }) as const,
  );
  const plan = await run.plan(stack([service("turn", "1", { endpoint: { mode: "vip", ports } })]));
  expect(plan.join()).toContain("port 2000-2199:2000-2199/udp is added");
});
