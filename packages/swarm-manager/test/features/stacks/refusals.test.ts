import { expect, test } from "vitest";
import { refused } from "../../support/control.ts";
import { after, file, network, service, stack, StagedStack, using } from "./staged-stack.ts";

test("a spec that cannot be deployed is refused as a whole", async () => {
  const run = await StagedStack.start();
  await run.deploy(stack([service("web")], { networks: [network("back")] }));
  await run.swarm.deploy(service("taken").spec);
  const { index } = run.swarm.store.view();
  const secrets = [file("password", "one")];
  const cases = [
    [stack([]), "at least one service"],
    [stack([service("a"), service("a")]), "two services named a"],
    [stack([service("a", "1", after("b", "started"))]), "which the stack does not have"],
    [stack([service("a", "1", after("a", "started"))]), "a → a"],
    [stack([service("a", "1", after("b", "completed")), service("b")]), "not a job"],
    [stack([service("a"), service("taken")], { secrets }), "belongs to no stack"],
    [stack([service("a", "1", { secrets: using("x") })]), "service a: secret x not found"],
    [stack([service("a")], { networks: [network("back", { internal: true })] }), "other options"],
    [stack([service("a"), null as never]), "request.spec.services[1]: expected an object"],
    [stack([service("a", "1", { preStart: [7 as never] })]), "services[0].preStart[0]: expected"],
    [undefined, "no earlier good revision"],
  ] as const;
  for (const [spec, text] of cases) expect(await refused(run.submit(spec))).toContain(text);
  expect(await refused(run.submit(stack([service("web")]), { name: "blog" }))).toContain(
    "belongs to stack shop",
  );
  expect(run.swarm.store.view().index).toBe(index);
});
