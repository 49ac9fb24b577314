import { afterEach, beforeEach, expect, test } from "vitest";
import { IGNORED_FIELDS_MAX } from "../../src/limits.ts";
import { type Engine, openEngine } from "../support/engine.ts";
import { serviceRequest } from "../support/requests.ts";

let engine: Engine;
beforeEach(async () => {
  engine = await openEngine();
});
afterEach(() => engine.close());

const warning = (path: string): string =>
  `The field ${path} was ignored: Docker's API does not define it.`;

async function post(path: string, body: object): Promise<unknown> {
  return (await engine.call("POST", path, { body })).json;
}

test("a service is created without its unknown fields, and the warnings name them", async () => {
  const answer = await post("/services/create", {
    name: "web",
    Owner: "me",
    Nothing: null,
    TaskTemplate: {
      containerspec: {
        Image: "nginx",
        Memory: 5,
        DNSConfig: { Server: "a" },
        Mounts: [{ Type: "tmpfs", Target: "/a", "Size\u001b": 1 }],
      },
      RestartPolicy: { Tries: 3 },
    },
    Mode: { Replicated: { Replica: 0 }, Cron: { At: "8:00" } },
  });
  const paths = [
    "Owner",
    "TaskTemplate.ContainerSpec.Memory",
    String.raw`TaskTemplate.ContainerSpec.Mounts[0].Size\x1b`,
    "TaskTemplate.ContainerSpec.DNSConfig.Server",
    "TaskTemplate.RestartPolicy.Tries",
    "Mode.Cron",
    "Mode.Replicated.Replica",
  ];
  expect(answer).toMatchObject({ Warnings: paths.map(warning) });
  expect((await engine.call("GET", "/services/web")).json).toMatchObject({
    Spec: { Mode: { Replicated: { Replicas: 1 } } },
  });
});

test("an update names unknown fields, up to a limit", async () => {
  await post("/services/create", serviceRequest());
  const { service } = (await engine.swarm.control.listServices())[0]!;
  const names = Array.from({ length: IGNORED_FIELDS_MAX + 2 }, (_, at) => `x${at}`);
  const body = serviceRequest("web", Object.fromEntries(names.map((name) => [name, 1])));
  expect(await post(`/services/web/update?version=${service.version}&Name=web`, body)).toEqual({
    Warnings: [...names.slice(0, -2).map(warning), "2 more unknown fields were ignored."],
  });
});

test("a network of the swarm is recognised in any spelling, and its warning names unknown fields", async () => {
  const answer = await post("/networks/create", { name: "back", driver: "overlay", Colour: "red" });
  expect(answer).toMatchObject({ Warning: warning("Colour") });
});
