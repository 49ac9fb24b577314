// @module-tag chromium
// @module-tag script
// All cases share one swarm and one page, and run in this order.
import { afterAll, afterEach, beforeAll, describe, expect } from "vitest";
import { accessCases } from "./dashboard/access.ts";
import { actionCases } from "./dashboard/actions.ts";
import { failureCases } from "./dashboard/failures.ts";
import { layoutCases } from "./dashboard/layout.ts";
import { serviceCases } from "./dashboard/services.ts";
import { stackCases } from "./dashboard/stacks.ts";
import { type Stage, startStage } from "./dashboard/stage.ts";
import { userCases } from "./dashboard/users.ts";

let stage: Stage;

beforeAll(async () => {
  stage = await startStage();
});
afterEach(() => {
  expect(stage.faults.splice(0)).toEqual([]);
});
afterAll(async () => {
  await stage.browser.close();
  await stage.swarm.stop();
});

describe("access", () => accessCases(() => stage));
describe("services", () => serviceCases(() => stage));
describe("actions", () => actionCases(() => stage));
describe("stacks", () => stackCases(() => stage));
describe("users", () => userCases(() => stage));
describe("layout", () => layoutCases(() => stage));
describe("failures", () => failureCases(() => stage));
