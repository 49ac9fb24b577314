import { expect, test } from "vitest";
import { readContainer } from "../../../src/docker/engine/container.ts";

test("a container is read even if the Engine omits fields", () => {
  expect(readContainer({ Id: "c", State: { Status: "created" } })).toMatchObject({
    id: "c",
    isRunning: false,
    exitCode: 0,
    health: "none",
    networks: [],
  });
  expect(() => readContainer({ Id: "c" })).toThrow(
    "the Docker Engine returned a container without a state",
  );
});

test("a container that Podman calls running has not ended, although it does not run", () => {
  const State = { Status: "running", Running: false, ExitCode: 0 };
  expect(readContainer({ State }).isRunning).toBe(true);
});

test("a port that is published for both kinds of addresses has one number", () => {
  const bindings = [
    { HostIp: "0.0.0.0", HostPort: "49153" },
    { HostIp: "::", HostPort: "49153" },
  ];
  const NetworkSettings = { Ports: { "80/tcp": bindings, "81/tcp": null } };
  const { ports } = readContainer({ State: { Status: "running" }, NetworkSettings });
  expect([...ports]).toEqual([
    ["80/tcp", [49_153]],
    ["81/tcp", []],
  ]);
});
