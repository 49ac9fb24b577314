import { expect, test } from "vitest";
import { dockerHost } from "../../src/images/docker-cli.ts";
import { digestOf, folderWith } from "../shipping.ts";

test("the Engine is that of DOCKER_HOST, or else of the context of docker, or else the usual one", async () => {
  const id = digestOf(Buffer.from("desktop")).slice("sha256:".length);
  const DOCKER_CONFIG = await folderWith({
    "config.json": '{ "currentContext": "desktop" }',
    [`contexts/meta/${id}/meta.json`]: '{ "Endpoints": { "docker": { "Host": "unix:///d" } } }',
  });
  expect(await dockerHost({ DOCKER_CONFIG, DOCKER_HOST: "unix:///h" })).toBe("unix:///h");
  expect(await dockerHost({ DOCKER_CONFIG })).toBe("unix:///d");
  expect(await dockerHost({ DOCKER_CONFIG, DOCKER_CONTEXT: "default" })).toBe(
    "unix:///var/run/docker.sock",
  );
});
