// @module-tag docker
import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openUsers, type UserName, type Users } from "./users.ts";

const COMPOSE = `
version: "3.8"
services:
  web:
    image: nginx
    environment: [KEY=private]
    ports: ["8080:80"]
    volumes: ["data:/data"]
    secrets: [key]
    configs: [settings]
volumes: { data: {} }
secrets: { key: { file: compose.yaml } }
configs: { settings: { file: compose.yaml } }
`;

let users: Users;
let cwd: string;

beforeAll(async () => {
  users = await openUsers();
  users.engine.swarm.run();
  cwd = dirname(users.engine.socketPath);
  await writeFile(join(cwd, "compose.yaml"), COMPOSE);
});

afterAll(() => users.close());

async function docker(user: UserName, line: string): Promise<string> {
  const env = { PATH: process.env["PATH"], DOCKER_CONFIG: cwd };
  const args = ["-H", `unix://${users.socketOf(user)}`, ...line.split(" ")];
  return (await promisify(execFile)("docker", args, { env, cwd, timeout: 45_000 })).stdout;
}

test("the role deploy runs a stack with the docker command, and the role read looks at it", async () => {
  for (const _round of [1, 2]) await docker("deploy", "stack deploy -c compose.yaml shop");
  await docker("deploy", "service scale -d shop_web=2");
  await docker("deploy", "service update -d --image nginx:2 shop_web");
  await docker("deploy", "service rollback -d shop_web");
  await expect(docker("deploy", "stack deploy -c compose.yaml blog")).rejects.toThrow(
    "outside of the stacks shop. Nothing changed",
  );
  for (const [line, text] of Object.entries({
    "service ls": "shop_web",
    "service ps shop_web": "shop_web.2",
    "service inspect --pretty shop_web": "nginx",
    "node ls": "queen",
    "stack ls": "shop",
    "stack ps shop": "shop_web.1",
    info: "Swarm: active",
    version: "Waggle",
  })) {
    expect(await docker("read", line)).toContain(text);
  }
  expect(await docker("read", "swarm join-token -q manager")).toBe("only-for-administrators\n");
  await docker("deploy", "stack rm shop");
  expect(users.engine.swarm.store.view().count("secret")).toBe(0);
  for (const request of users.docker.heard) expect(request).toMatch(/^GET \/distribution\/nginx/);
});
