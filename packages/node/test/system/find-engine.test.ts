import { createHash } from "node:crypto";
import { once } from "node:events";
import { link, mkdir, mkdtemp, rm, symlink, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import { dirname, join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { findEngine } from "../../src/system/find-engine.ts";

let home: string;
const at = (path: string): string => join(home, path);

beforeEach(async () => {
  // Short, because the paths of sockets are limited.
  home = await mkdtemp("/tmp/engine-");
  return () => rm(home, { recursive: true });
});

async function serve(path: string, name = "Docker/28.5.2 (linux)"): Promise<Server> {
  await mkdir(dirname(at(path)), { recursive: true });
  const server = createServer((_, response) => {
    response.writeHead(200, { "Api-Version": "1.51", Server: name }).end("OK");
  });
  onTestFinished(() => void server.close());
  await once(server.listen(at(path)), "listening");
  return server;
}

function find(env: Record<string, string> = {}, ownSocket = ""): Promise<string | undefined> {
  const variables = { HOME: home, XDG_RUNTIME_DIR: at("run"), ...env };
  return findEngine({ env: variables, ownSocket, usualSocket: at("usual.sock") });
}

test.for(["run", ".docker/run", ".colima/default"])("an Engine in %s is found", async (folder) => {
  expect(await find()).toBeUndefined();
  await serve(`${folder}/docker.sock`);
  expect(await find()).toBe(at(`${folder}/docker.sock`));
});

test("the usual socket comes first, then DOCKER_HOST, then the context", async () => {
  const meta = at(`.docker/contexts/meta/${createHash("sha256").update("own").digest("hex")}`);
  await mkdir(meta, { recursive: true });
  const context = { Name: "own", Endpoints: { docker: { Host: `unix://${at("context.sock")}` } } };
  await writeFile(join(meta, "meta.json"), JSON.stringify(context));
  await writeFile(at(".docker/config.json"), '{"currentContext":"own"}');
  for (const path of ["run/docker.sock", "context.sock", "named.sock", "usual.sock"]) {
    await serve(path);
    expect(await find({ DOCKER_HOST: `unix://${at("named.sock")}` })).toBe(at(path));
  }
});

test("the socket of a node is never taken for an Engine", async () => {
  const node = await serve("node.sock", "Waggle/1.0.0 (linux)");
  await symlink(at("node.sock"), at("usual.sock"));
  const env = { DOCKER_HOST: `unix://${at("node.sock")}` };
  expect(await find(env)).toBeUndefined();
  await new Promise((resolve) => node.close(resolve));
  expect(await find(env)).toBeUndefined();
  await serve("run/docker.sock");
  expect(await find(env)).toBe(at("run/docker.sock"));
});

test("a usual socket that does not answer counts only if there is no other Engine", async () => {
  const crashed = await serve("crashed.sock");
  await link(at("crashed.sock"), at("usual.sock"));
  await new Promise((resolve) => crashed.close(resolve));
  expect(await find()).toBe(at("usual.sock"));
  expect(await find({}, at("usual.sock"))).toBeUndefined();
  await serve("run/docker.sock");
  expect(await find()).toBe(at("run/docker.sock"));
});
