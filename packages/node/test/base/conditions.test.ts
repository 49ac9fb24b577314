import { expect, test, vi } from "vitest";
import { createConditions } from "../../src/base/conditions.ts";
import { createSilentLogger } from "../support/silent-logger.ts";

test("each part replaces only its own conditions, and only a change is reported and logged", () => {
  const logger = createSilentLogger();
  const conditions = createConditions(logger);
  const report = vi.fn();
  conditions.reportWith(report);
  const full = { kind: "disk", message: "full" } as const;
  const taken = { kind: "port", subject: "53/tcp", message: "taken" } as const;
  conditions.set("relay", []);
  conditions.set("disk", [full]);
  conditions.set("relay", [taken]);
  conditions.set("disk", [{ ...full }]);
  expect(conditions.all()).toEqual([full, taken]);
  conditions.set("disk", []);
  expect(conditions.all()).toEqual([taken]);
  expect(report).toHaveBeenCalledTimes(3);
  expect(logger.texts).toHaveLength(2);
});
