import { expect, test } from "vitest";
import { requireStandbys } from "../src/apply.ts";

test("a stack with a standby is refused unless all managers keep such copies", () => {
  const TaskTemplate = { ContainerSpec: { Image: "x" } };
  const request = (Labels: Record<string, string>) => ({
    Spec: { Name: "shop", Services: [{ Spec: { Name: "db", Labels, TaskTemplate } }] },
  });
  const asking = request({ "waggle.standby.every": "5m" });
  requireStandbys(request({}), {});
  requireStandbys(asking, { KeepsStandbys: true });
  expect(() => requireStandbys(asking, {})).toThrow("db asks for a standby copy, which needs");
});
