import { expect, test } from "vitest";
import { createHazardGate } from "../src/hazards.ts";

const older = { Code: "older-commit", Message: "older" };
const opened = { Code: "route-opened", Message: "opened" };
const openedToo = { Code: "route-opened", Message: "opened too" };

test("only the codes that are named pass, whatever `confirm` says", async () => {
  const gate = createHazardGate({ accept: ["older-commit"], confirm: () => true, force: true });
  await gate([older]);
  await expect(gate([older, opened, openedToo])).rejects.toMatchObject({
    code: "hazard",
    hazards: [opened, openedToo],
    message: expect.stringMatching(/Nothing changed.*`--accept route-opened`/) as string,
  });
});

test("each hazard is asked once, and the first refusal ends the deployment", async () => {
  const asked: string[] = [];
  const gate = createHazardGate({ confirmHazard: ({ Message }) => asked.push(Message) < 3 });
  await gate([older, opened]);
  await expect(gate([opened, openedToo, older])).rejects.toMatchObject({ hazards: [openedToo] });
  expect(asked).toEqual(["older", "opened", "opened too"]);
});

test("a dry run reports the hazards, and asks nothing", async () => {
  const events: unknown[] = [];
  const onEvent = (event: unknown) => events.push(event);
  await createHazardGate({ dryRun: true, confirmHazard: () => false, onEvent })([older]);
  expect(events).toEqual([{ type: "hazard", hazard: older, isAccepted: false }]);
});
