import { writeFile } from "node:fs/promises";
import { describe, expect, test } from "vitest";
import { TIMEOUT_MS, useLocalNode } from "../local-node.ts";

describe("deploy --json", { timeout: TIMEOUT_MS }, () => {
  const { cli, pathOf } = useLocalNode();

  async function deploy(flags: string, keys: object = {}): Promise<unknown> {
    const settings = { restart: "no", deploy: { update_config: { monitor: "1s" } } };
    const app = { image: "process", command: "sleep 600", ...settings, ...keys };
    await writeFile(pathOf("compose.yaml"), JSON.stringify({ name: "notes", services: { app } }));
    let printed = "";
    const io = { out: (text: string) => (printed += text) };
    const line = `deploy --json -f ${pathOf("compose.yaml")} ${flags}`;
    const [{ status }] = await Promise.allSettled([cli(line, {}, io)]);
    const report = JSON.parse(printed) as object;
    expect("Error" in report).toBe(status === "rejected");
    return report;
  }

  test("reports refusals", async () => {
    expect(await deploy("")).toMatchObject({ Result: "failed", Error: { Code: "usage" } });
    expect(await deploy("--yes", { imgae: "a" })).toMatchObject({ Result: "failed" });
    expect(await deploy(`--yes --socket ${pathOf("none/none.sock")}`)).toMatchObject({
      Error: { Code: "unreachable" },
    });
  });

  test("reports a plan, a deployment, and no change", async () => {
    const Plan = {
      Changes: expect.arrayContaining([expect.objectContaining({ Name: "notes_app" })]) as unknown,
    };
    expect(await deploy("--dry-run")).toMatchObject({ Stack: "notes", Result: "planned", Plan });
    expect(await deploy("--yes")).toMatchObject({ Result: "deployed", Revision: 1, Plan });
    expect(await deploy("--yes")).toMatchObject({ Result: "unchanged", Revision: 1 });
  });

  test("reports a failure with its output", async () => {
    // A stalled task must not count as healthy.
    const slow = { update_config: { monitor: "60s" } };
    const keys = { command: "sh -c 'echo no table; exit 7'", deploy: slow };
    expect(await deploy("--yes", keys)).toMatchObject({
      Result: "rolled-back",
      Revision: 2,
      Failure: { Service: "notes_app", Output: ["no table"] },
    });
  });

  test("reports a deployment that it does not wait for", async () => {
    expect(await deploy("--yes --detach", { scale: 0 })).toMatchObject({
      Result: "submitted",
      Revision: 4,
    });
  });
});
