import type { StatusJson } from "@waggle/client";
import type { ServiceRow, StackRow } from "@waggle/node/internal/dashboard";
import { expect, onTestFinished, test, vi } from "vitest";

// The page's clock starts with its module, and needs a document.
vi.useFakeTimers({ toFake: ["setInterval"] });
const { healthOfApplication, withConcerns } = await import("../../../dashboard/src/data/health.ts");
const { stacks } = await import("../../../dashboard/src/data/swarm.ts");
vi.useRealTimers();

test.each([
  [{ rollbackTo: 1 }, {}, "idle"],
  [{ rollbackTo: 1 }, { isScheduled: true }, "degraded"],
  [{}, {}, "degraded"],
])("with the revision %j and the failed job %j, a stack is %s", (revision, job, text) => {
  const stack = {
    name: "shop",
    revision: { state: "deployed", createdAtMs: 2, ...revision },
  } as StackRow;
  stacks.value = new Map([["id", stack]]);
  onTestFinished(() => void (stacks.value = new Map()));
  const failed = {
    stack: "shop",
    mode: "replicated-job",
    outcome: "failed",
    createdAtMs: 1,
    ...job,
  };
  expect(healthOfApplication({ name: "shop", services: [failed as ServiceRow], stack }).text).toBe(
    text,
  );
});

test.each([
  [[], [], "healthy"],
  [[{ Stack: "shop" }], [], "has problems"],
  [[{}], [], "at risk"],
  [[], [{ Stack: "shop" }], "at risk"],
  [[], [{}], "running"],
  [[{ Stack: "blog" }], [{ Stack: "blog" }], "healthy"],
])("with the problems %j and the risks %j, a running stack is %s", (Problems, Risks, text) => {
  const status = { Problems, Risks, Complete: true } as StatusJson;
  expect(withConcerns({ tone: "good", text: "healthy" }, "shop", status).text).toBe(text);
});
