import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import type { Client } from "@waggle/client";
import { loadProject } from "@waggle/compose";
import { expect, onTestFinished, test } from "vitest";
import { deployProject } from "../src/index.ts";
import { folderWith } from "./shipping.ts";

test("a build gets its secret and its arguments by the environment, and no other variable", async () => {
  const directory = await folderWith({
    "compose.yaml":
      "services: { web: { build: { secrets: [key], args: [TOKEN, HOME=/app] } } }\nsecrets: { key: { environment: KEY } }",
    Dockerfile: "FROM scratch\n",
    docker:
      '#!/bin/sh\nif [ "$2" = build ]; then echo "$KEY,$TOKEN,$OTHER $*" >>"$HOME/builds"; exit 1; fi\n',
  });
  const engine = createServer((_, response) =>
    response.end(JSON.stringify({ Os: "linux", Arch: "amd64", Architecture: "amd64" })),
  );
  const socket = join(await folderWith(), "docker.sock");
  await once(engine.listen(socket), "listening");
  onTestFinished(() => void engine.close());
  const env = { HOME: directory, PATH: directory, DOCKER_HOST: `unix://${socket}` };
  const storedEnv = { KEY: "key", TOKEN: "token", OTHER: "other" };
  const project = await loadProject({ directory, env, storedEnv });
  const none = { list: () => Promise.resolve([]) };
  const client = { services: none, volumes: none, nodes: none } as unknown as Client;
  await expect(deployProject(client, project, { env })).rejects.toThrow("the build failed");
  expect(await readFile(join(directory, "builds"), "utf8")).toMatch(
    /^key,token, .* --build-arg=TOKEN --build-arg=HOME=\/app /,
  );
});
