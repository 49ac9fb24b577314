import type { ServerResponse } from "node:http";
import { afterAll, beforeAll, expect, test } from "vitest";
import { createEngineApi, createEventHistory, type EngineApi } from "../../src/index.ts";
import { call, type Engine, filters, openEngine } from "../support/engine.ts";
import { type FakeEngine, openFakeEngine } from "../support/fake-engine.ts";
import { idOf } from "../support/swarm.ts";

const ID = idOf("ingress");
const ENGINE_NAME = `waggle-${ID}`;
const ENGINE_ID = "e".repeat(64);
/** JSON.parse would round it. */
const LARGE = "1795000000000000001";

const container = (name: string, id: string): string =>
  `{"Memory":${LARGE},"HostConfig":{"NetworkMode":"${name}"},"Networks":{"${name}":{"NetworkID":"${id}"}}}`;

const event = (name: string, id: string, type: string): string =>
  `{"Type":"network","Action":"connect","Actor":{"ID":"${id}","Attributes":{"name":"${name}","type":"${type}"}},"timeNano":${LARGE}}\n`;

let node: Engine;
let docker: FakeEngine;
let api: EngineApi;
let isManager = false;

/** Cuts the text inside the network's name. */
function sendInTwoParts(response: ServerResponse, text: string): void {
  const at = text.indexOf(ENGINE_NAME) + 10;
  response.setHeader("Content-Length", text.length);
  response.write(text.slice(0, at), () => setImmediate(() => response.end(text.slice(at))));
}

beforeAll(async () => {
  node = await openEngine();
  docker = await openFakeEngine(`${node.socketPath}.engine`);
  node.engineSocket = docker.socketPath;
  docker.answer = ({ url = "" }, response) => {
    const networks = [{ Id: ENGINE_ID, Labels: { "waggle.network.id": ID } }];
    const events = event(ENGINE_NAME, ENGINE_ID, "bridge") + event("own", "abc", "bridge");
    if (url.startsWith("/networks")) response.end(JSON.stringify(networks));
    else {
      sendInTwoParts(
        response,
        url.startsWith("/events") ? events : container(ENGINE_NAME, ENGINE_ID),
      );
    }
  };
  const events = {
    history: createEventHistory(node.swarm.store),
    catchUp: () => Promise.resolve(),
  };
  api = createEngineApi({
    ...node.ports,
    events: () => (isManager ? events : undefined),
    attachments: () => ({
      prepare: () => Promise.resolve(undefined),
      synchronise: () => Promise.resolve(),
      // The node has left the network.
      networks: () => [],
      networkNames: () => new Map([[ID, "ingress"]]),
    }),
  });
  await api.listen(`${node.socketPath}2`);
});

afterAll(async () => {
  await api.close();
  await docker.close();
  await node.close();
});

async function get(path: string): Promise<string> {
  docker.heard.length = 0;
  return (await call(`${node.socketPath}2`, { method: "GET", path })).text;
}

test.each(["/containers/abc/json", "/containers/json", "/system/df"])(
  "%s shows the name and id that a network has in the swarm",
  async (path) => {
    expect(await get(path)).toBe(container("ingress", ID));
  },
);

test("containers can be filtered by that name", async () => {
  await get(`/containers/json?${filters({ network: ["ingress"] })}`);
  expect(docker.heard[0]).toContain(filters({ network: ["ingress", ENGINE_NAME] }));
});

test.each([false, true])(
  "events have that name too, and are filtered by it; manager: %s",
  async (manager) => {
    isManager = manager;
    const text = await get(`/events?until=1794000000&${filters({ network: { ingr: true } })}`);
    expect(text).toContain(event("ingress", ID, "overlay") + event("own", "abc", "bridge"));
    expect(docker.heard[0]).toContain(filters({ network: { ingr: true, [ENGINE_NAME]: true } }));
  },
);
