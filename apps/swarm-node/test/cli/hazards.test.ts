import { expect, test } from "vitest";
import { folderWith } from "../../../../packages/deploy/test/shipping.ts";
import { TIMEOUT_MS, useLocalNode } from "./local-node.ts";

const { cli } = useLocalNode();

const COMPOSE = `
name: shop
services:
  web: { image: process, command: run, scale: 0, environment: { A: "\${A}", B: "\${B}" } }
`;

test("a hazard needs its code, or an answer of its own", { timeout: TIMEOUT_MS }, async () => {
  const deploy = `deploy -f ${await folderWith({ "compose.yaml": COMPOSE })}/compose.yaml`;
  const revisions = async () => (await cli("stack history shop")).trim().split("\n").length - 1;
  const questions: string[] = [];
  const answering = (...answers: boolean[]) => ({
    confirm: (question: string) => Promise.resolve(answers[questions.push(question) - 1] === true),
  });
  await cli(`${deploy} --yes`, { A: "1", B: "1" });

  await expect(cli(`${deploy} --yes --force`, {}, answering(true, true))).rejects.toThrow(
    "Nothing changed. To go on anyway, add `--accept value-emptied`",
  );
  await expect(cli(`${deploy} --yes --accept older-commit`)).rejects.toThrow("2 hazards");
  expect(JSON.parse(await cli(`${deploy} --dry-run --json`, { A: "1" }))).toMatchObject({
    Result: "planned",
    Hazards: [{ Code: "value-emptied", Accepted: false }],
  });
  await expect(cli(deploy, {}, answering(true, false))).rejects.toThrow("Nothing changed");
  expect([questions.splice(0).length, await revisions()]).toEqual([2, 1]);

  await cli(deploy, { A: "1" }, answering(true, true));
  expect(questions).toEqual(["Accept this hazard?", "Apply this plan?"]);
  await cli(`${deploy} --yes --accept older-commit,value-emptied`);
  expect(await revisions()).toBe(3);
});
