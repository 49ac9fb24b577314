import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { artifactIdOf, storedImageName } from "@waggle/swarm-state/internal";
import { afterEach, beforeEach, expect, test } from "vitest";
import { RECORDED_REFUSALS_MAX } from "../../src/limits.ts";
import { call } from "../support/engine.ts";
import { addTasks, taskDraft } from "../support/samples.ts";
import { QUEEN } from "../support/swarm.ts";
import { inStack, openUsers, type Users } from "./users.ts";

let users: Users;
let bases: (readonly string[])[];

beforeEach(async () => {
  bases = [];
  const create = (digest: string) =>
    users.engine.swarm.control.createArtifact({ blobs: [{ digest, size: 1 }], holders: [QUEEN] });
  const store = {
    missing: () => Promise.resolve([]),
    upload: () => Promise.resolve(),
    create,
    has: () => Promise.resolve(true),
    uploadLayer: (_packed: unknown, digests: readonly string[]) => {
      bases.push(digests);
      return Promise.resolve({ digest: "", size: 0 });
    },
    basesOf: (digests: readonly string[]) => {
      bases.push(digests);
      return {
        index: () => Readable.from([]),
        unpack: (packed: AsyncIterable<Uint8Array>) => packed,
      };
    },
  };
  users = await openUsers({ artifacts: () => store });
});

afterEach(() => users.close());

const web = (Image = "nginx", stack = "shop") => ({
  Name: `${stack}_web`,
  Labels: inStack(stack),
  TaskTemplate: { ContainerSpec: { Image, Env: ["KEY=private"] } },
});

async function history(): Promise<string[]> {
  const events = await users.events("read");
  return events
    .filter(({ Type }) => Type !== "task")
    .map(
      ({ Type, Action, Actor: { Attributes: all } }) =>
        `${all["user"]}: ${Type} ${Action} ${all["name"] ?? all["request"]}`,
    );
}

test("changes, commands and refusals are events and lines of the log, with their user and without bodies", async () => {
  const { ID: id } = (await users.call("deploy", "POST /v1.45/services/create", web())).json as {
    ID: string;
  };
  const { spec } = users.engine.swarm.store.view().get("service", id)!;
  await addTasks(
    users.engine.swarm.store,
    taskDraft("task", id, { service: { name: spec.name, labels: spec.labels }, spec: spec.task }),
  );
  await users.call("deploy", "POST /containers/shop_web.1/exec", { Cmd: ["echo", "private"] });
  await users.call("deploy", "POST /tasks/shop_web.1/port-forward?port=80");
  await users.call("deploy", "POST /stacks/shop/deploy", {
    Spec: { Name: "shop", Services: [{ Spec: web("caddy") }] },
    Author: "ada",
  });
  await users.call("other", "DELETE /stacks/shop");
  await users.call("admin", "POST /build?buildargs=private");
  await users.call("read", "GET /services");
  await users.engine.call("DELETE", "/stacks/shop");
  expect(await history()).toEqual([
    "ci: service create shop_web",
    "ci: user exec POST /containers/shop_web.1/exec",
    "ci: user port-forward POST /tasks/shop_web.1/port-forward",
    "ci: stack create shop",
    "bloggers: user refuse DELETE /stacks/shop",
    "ada: user request POST /build",
    "undefined: stack remove shop",
    "undefined: service remove shop_web",
  ]);
  expect(users.log).toMatchObject([
    { user: "ci", request: "POST /services/create", status: 201, created: id },
    { user: "ci", request: "POST /containers/shop_web.1/exec", status: 201 },
    { user: "ci", request: "POST /tasks/shop_web.1/port-forward" },
    { user: "ci", request: "POST /stacks/shop/deploy", status: 200 },
    {
      user: "bloggers",
      status: 403,
      reason: expect.stringContaining("may not change stack shop") as string,
    },
    { user: "ada", request: "POST /build", status: 404 },
  ]);
  expect(JSON.stringify([users.log, await users.events("admin")])).not.toContain("private");
});

test("the refusals of one user are bounded, and do not hide those of another", async () => {
  for (let count = 0; count < RECORDED_REFUSALS_MAX + 5; count++) {
    expect((await users.call("read", "GET /swarm/unlockkey")).status).toBe(403);
  }
  await users.call("deploy", "GET /swarm/unlockkey");
  expect(await history()).toHaveLength(RECORDED_REFUSALS_MAX + 1);
  expect(users.log.slice(RECORDED_REFUSALS_MAX - 1)).toMatchObject([
    { user: "rita", notice: expect.stringContaining("not recorded") as string },
    { user: "ci" },
  ]);
});

test("a user can run a stored image only after uploading its manifest", async () => {
  const digest = `sha256:${createHash("sha256").update("m").digest("hex")}`;
  const image = storedImageName("web", digest);
  const upload = async (user: "deploy" | "other") => {
    await users.call(user, `PUT /blobs/${digest}?size=1`, "m");
    expect((await users.call(user, `PUT /artifacts/${digest}`)).status).toBe(201);
  };
  await upload("deploy");
  expect((await users.call("deploy", `POST /artifacts/${digest}/keep`)).json).toBe(true);
  expect((await users.call("deploy", "POST /services/create", web(image))).status).toBe(201);
  expect((await users.call("other", `POST /artifacts/${digest}/keep`)).json).toBe(false);
  expect((await users.call("other", `PUT /artifacts/${digest}`)).status).toBe(403);
  expect((await users.call("other", "POST /services/create", web(image, "blog"))).status).toBe(403);
  await upload("other");
  expect((await users.call("other", "POST /services/create", web(image, "blog"))).status).toBe(201);
  expect(users.engine.swarm.store.view().get("artifact", artifactIdOf(digest))?.stacks).toEqual([
    "shop",
    "blog",
  ]);
});

test("stored credentials do not follow a user to another repository", async () => {
  const headers = { "X-Registry-Auth": "credentials" };
  await call(users.engine.socketPath, {
    method: "POST",
    path: "/services/create",
    body: web("a.test/shop:1"),
    headers,
  });
  const stored = () => users.engine.swarm.store.view().byName("service", "shop_web")!;
  const kept = [];
  for (const [image, from] of [
    ["a.test/shop:2", "spec"],
    ["b.test/shop:2", "spec"],
    ["b.test/shop:3", "previous-spec"],
  ]) {
    await users.call(
      "deploy",
      `POST /services/shop_web/update?version=${stored().version}&registryAuthFrom=${from}`,
      web(image),
    );
    const { container } = stored().spec.task;
    kept.push(`${container.image} ${container.registryAuth}`);
  }
  expect(kept).toEqual([
    "a.test/shop:2 credentials",
    "b.test/shop:2 undefined",
    "b.test/shop:3 undefined",
  ]);
});

test("an upload can neither list nor copy from the image of another stack", async () => {
  const digest = `sha256:${createHash("sha256").update("m").digest("hex")}`;
  await users.call("deploy", `PUT /blobs/${digest}?size=1`, "m");
  await users.call("deploy", `PUT /artifacts/${digest}`);
  for (const user of ["deploy", "other"] as const) {
    await users.call(user, `POST /blobs/pieces?bases=${digest}`, []);
    await users.call(user, `PUT /blobs/${digest}/packed?size=1&bases=${digest}`, "m");
    await users.call(user, `POST /blobs/layers?bases=${digest}`, "m");
  }
  expect(bases).toEqual([[digest], [digest], [digest], [], [], []]);
  // A packed manifest does not show that the user has it.
  expect((await users.call("other", `PUT /artifacts/${digest}`)).status).toBe(403);
});
