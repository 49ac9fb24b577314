import type { Client } from "@waggle/client";
import { expect, test, vi } from "vitest";
import { applyToStack } from "../src/apply.ts";
import { createDeployment } from "../src/deployment.ts";
import { isDeployError, type RollbackOptions, rollBackStack } from "../src/index.ts";

const FAILURE = { Service: "web", Message: "exit code 7" };
const FAILED = { Number: 2, State: "failed", Failure: FAILURE };
const ROLLBACK = { Number: 3, RollbackTo: 1 };

/** A manager that stores revision 2, and then has these revisions. */
function setup(...history: object[]) {
  const answer = (value: unknown) => vi.fn(() => Promise.resolve(value));
  const stacks = {
    plan: answer({ Version: 1, Changes: [{}], Warnings: ["careful"] }),
    deploy: answer({ Number: 2 }),
    inspect: answer({ Revision: history.at(-1), Services: [] }),
    history: answer(history),
  };
  const events: string[] = [];
  /** Resolves to the result, or to the code of the error. */
  const apply = (options: RollbackOptions = {}): Promise<unknown> =>
    rollBackStack({ stacks } as unknown as Client, "shop", {
      onEvent: ({ type }) => events.push(type),
      ...options,
    }).catch((error: unknown) => (isDeployError(error) ? error.code : error));
  return { stacks, events, apply };
}

test("without `confirm`, a plan is applied", async () => {
  const { events, apply } = setup({ Number: 2, State: "deployed" });
  expect(await apply()).toMatchObject({ stack: "shop", revision: 2 });
  expect(events).toEqual(["planned", "data-planned", "warning", "submitted"]);
});

test("nothing is submitted in a dry run, after a no, or after an abort", async () => {
  const { stacks, apply } = setup();
  expect(await apply({ dryRun: true })).not.toHaveProperty("revision");
  expect(await apply({ confirm: () => false })).toBe("declined");
  expect(await apply({ signal: AbortSignal.abort() })).toBe("aborted");
  expect(stacks.deploy).not.toHaveBeenCalled();
});

test("an abort after the submission ends the wait", async () => {
  const { apply } = setup({ Number: 2, State: "deploying" });
  const stop = new AbortController();
  const onEvent: RollbackOptions["onEvent"] = ({ type }) => {
    if (type === "submitted") stop.abort();
  };
  expect(await apply({ signal: stop.signal, onEvent })).toBe("aborted");
});

test.each([
  ["failed", [FAILED]],
  ["rolled-back", [FAILED, { ...ROLLBACK, State: "deployed" }]],
  ["failed", [FAILED, { ...ROLLBACK, State: "failed" }]],
  ["replaced", [{ Number: 3, State: "deploying" }]],
])("the code is %s after the revisions %j", async (code, history) => {
  expect(await setup(...history).apply()).toBe(code);
});

test("the code is lost if the stack cannot be read", async () => {
  const { stacks, apply } = setup();
  stacks.inspect.mockRejectedValue(new Error("gone"));
  expect(await apply()).toBe("lost");
});

test("the request has the source, and the plan does not", async () => {
  const { stacks } = setup({ Number: 2, State: "deployed" });
  const deployment = createDeployment({ stacks } as unknown as Client, "shop", {});
  const Source = { Message: "new" };
  await applyToStack(deployment, {}, { source: Source });
  expect(stacks.plan).toHaveBeenCalledWith("shop", {});
  expect(stacks.deploy).toHaveBeenCalledWith("shop", expect.objectContaining({ Source }));
});

test("a deployed commit that Git does not find is a hazard before the question", async () => {
  const { stacks, events } = setup();
  const Present = { Source: { Commit: "a".repeat(40) } };
  stacks.plan.mockResolvedValue({ Changes: [{}], Warnings: [], Present });
  const onEvent: RollbackOptions["onEvent"] = ({ type }) => events.push(type);
  const deployment = createDeployment({ stacks } as unknown as Client, "shop", { onEvent });
  const options = { source: { Commit: "b".repeat(40) }, directory: "/", confirm: () => false };
  await expect(applyToStack(deployment, {}, options)).rejects.toMatchObject({
    code: "hazard",
    hazards: [{ Code: "diverged-commit" }],
  });
  expect(events).toContain("hazard");
});
