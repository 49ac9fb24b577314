// @module-tag hosts
// @module-tag curl
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { startCommand, swarmNodeProgram } from "@waggle/local-swarm/testing";
import { expect, onTestFinished, test } from "vitest";
import { openStoredSwarm } from "../open-stored-swarm.ts";
import { swarmNode } from "../swarm-node-command.ts";

test("a stored swarm keeps its routes, certificates, schedule and user", async () => {
  const swarm = await openStoredSwarm("state-9", ["m1"]);
  onTestFinished(() => swarm.close());
  const node = swarm.nodes[0]!;
  const run = async (line: readonly string[], env = {}): Promise<string> => {
    const [program, ...args] = [...swarm.launcher, ...line];
    const { stdout, stderr } = await startCommand(program!, args, { env }).result;
    return stdout + stderr;
  };
  const root = join(swarm.directory, "root.pem");
  const curl = ["curl", "-sS", "--noproxy", "*", "--connect-to", "::127.0.0.1:", "--cacert", root];
  await expect.poll(() => run([...curl, "https://shop.test"])).toBe("hello");
  expect(await swarmNode(node, "certificate", "ls")).toMatch(/^shop\.example\.com .* Pebble/m);
  expect(await swarmNode(node, "job", "history", "shop_report", "1")).toContain("reported");

  const env = { WAGGLE_CREDENTIALS: await readFile(join(swarm.directory, "credentials"), "utf8") };
  await expect
    .poll(() => run([...swarmNodeProgram(), "whoami"], env))
    .toBe("ci (role deploy: shop)\n");
});

test("a stored swarm keeps the check of a route", async () => {
  const swarm = await openStoredSwarm("state-16", ["m1"], () => ["--no-overlay"]);
  onTestFinished(() => swarm.close());
  const { routes, services } = swarm.nodes[0]!.client;
  await expect.poll(() => routes.list()).toMatchObject([{ Host: "shop.test" }]);
  expect((await services.inspect("web")).Spec.Labels).toMatchObject({
    "waggle.route.check": "/up",
  });
});

test("a stored swarm keeps the options of a route and a pattern of stacks, and ends a growth", async () => {
  const swarm = await openStoredSwarm("state-18", ["m1"], () => ["--no-overlay"]);
  onTestFinished(() => swarm.close());
  const { networks, routes, users } = swarm.nodes[0]!.client;
  await expect.poll(() => routes.list()).toMatchObject([{ Path: "/api", Allow: ["192.0.2.0/24"] }]);
  const curl = ["curl", "-si", "--noproxy", "*", "-HHost: shop.test", "http://127.0.0.1/api"];
  await expect.poll(() => swarm.run(curl)).toMatch(/^HTTP\/1.1 403 .*X-Frame-Options: DENY/s);
  expect(await users.list()).toMatchObject([{ Name: "ci", Stacks: ["shop-pr-*"] }]);
  await expect
    .poll(() => networks.list())
    .toMatchObject([{ Name: "ingress", IPAM: { Config: [{ Subnet: "10.0.0.0/16" }] } }]);
});

test("a stored swarm keeps a deployment that has failed for its server errors", async () => {
  const swarm = await openStoredSwarm("state-21", ["m1"], () => ["--no-overlay"]);
  onTestFinished(() => swarm.close());
  const { stacks } = swarm.nodes[0]!.client;
  await expect
    .poll(async () => (await stacks.inspect("shop")).Revision.Failure?.Message)
    .toContain("GET localhost:8080/ with a server error: status 500");
});

test("a stored swarm keeps its protections", async () => {
  const swarm = await openStoredSwarm("state-22", ["m1"], () => ["--no-overlay"]);
  onTestFinished(() => swarm.close());
  const { client } = swarm.nodes[0]!;
  await swarm.runningAgain("shop_web", 1);
  expect(await client.users.list()).toMatchObject([{ Role: "read", Stacks: ["shop"] }]);
  // An earlier service or network would add `shared-user`, `not-isolated` or `plain-networks`.
  const { Risks } = await client.status();
  expect(Risks.map(({ Code }) => Code).sort()).toEqual(["no-alerts", "no-backup", "quorum"]);
  // This would be refused if the variable were the leftover of a removed stack.
  await client.users.create({ Name: "writer", Role: "deploy", Stacks: ["blog"] });
});
