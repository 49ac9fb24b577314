import { expect, test, vi } from "vitest";
import { service, stack, StagedStack } from "./staged-stack.ts";

async function findingsOf({ swarm }: StagedStack) {
  const [{ findings }] = await Promise.all([
    swarm.api.explainStack("shop"),
    vi.dynamicImportSettled(),
  ]);
  return findings;
}

test("the explanation of a stack begins with the cause of a service that crashes", async () => {
  const run = await StagedStack.start();
  await run.deploy(stack([service("web")]));
  run.swarm.behaviour = () => ({ state: "failed", error: "task: non-zero exit (3)" });
  await run.pass(8_000);
  expect((await findingsOf(run))[0]).toMatchObject({
    cause: "restarted",
    text: expect.stringMatching(/^web\.1: It restarts again and again.*exit \(3\)$/) as string,
    advice: [expect.stringContaining("service logs")],
  });
});

test("a failed deployment is explained once, and its advice is about the stack", async () => {
  const run = await StagedStack.start();
  await run.deploy(stack([service("web")]));
  await run.deploy(stack([service("web", "crash")]), { onFailure: "stop" });
  const findings = await findingsOf(run);
  expect(findings[0]?.cause).toBe("deployment-failed");
  expect(findings[0]?.advice).toContain("Go back: `swarm-node stack rollback shop`.");
  expect(findings.map(({ cause }) => cause)).not.toContain("update-paused");
  expect(await run.swarm.explain("service")).toMatch(/update-paused.*stack rollback shop/s);
});
