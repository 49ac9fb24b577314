import { expect, onTestFinished, test } from "vitest";
import { call } from "../support/engine.ts";
import { QUEEN } from "../support/swarm.ts";
import { inStack, openUsers, type UserName } from "./users.ts";

const PRIVATE = "a.test/payments:1";
const [GOOD, WRONG] = ["good", "wrong"].map((password) => btoa(JSON.stringify({ password })));

const specOf = (Image: string, Name = "shop_web", stack = "shop") => ({
  Name,
  Labels: inStack(stack),
  TaskTemplate: { ContainerSpec: { Image } },
});

/** A swarm whose stack `blog` runs a private image and a public one. */
async function setup() {
  const users = await openUsers();
  onTestFinished(() => users.close());
  const registry: { outage?: string } = {};
  users.docker.answer = ({ url = "", headers }, response) => {
    const isServed = !url.includes("payments") || headers["x-registry-auth"] === GOOD;
    const status = registry.outage === undefined ? (isServed ? 200 : 401) : 500;
    response.writeHead(status).end(JSON.stringify({ message: registry.outage }));
  };
  const post = (user: UserName, path: string, body: object, login?: string) =>
    call(users.socketOf(user), {
      method: "POST",
      path,
      body,
      headers: login === undefined ? {} : { "X-Registry-Auth": login },
    });
  let count = 0;
  const create = async (image: string, login?: string) =>
    (await post("deploy", "/services/create", specOf(image, `shop_${count++}`), login)).status;
  await post("admin", "/services/create", specOf(PRIVATE, "blog_api", "blog"), GOOD);
  await post("admin", "/services/create", specOf("a.test/web:1", "blog_web", "blog"));
  return { users, registry, post, create };
}

test("a user needs a login that the registry accepts, but only once for an image", async () => {
  const { users, registry, create } = await setup();
  const pinned = `${PRIVATE}@sha256:${"a".repeat(64)}`;
  expect([await create(PRIVATE), await create(pinned), await create(PRIVATE, WRONG)]).toEqual([
    403, 403, 403,
  ]);
  expect(await create(PRIVATE, GOOD)).toBe(201);
  registry.outage = "connection refused";
  users.docker.heard.length = 0;
  expect([await create(PRIVATE), users.docker.heard]).toEqual([201, []]);
});

test("updates, plans, deployments, steps and one-off commands are checked", async () => {
  const { users, post } = await setup();
  const own = specOf("a.test/web:1");
  await post("deploy", "/services/create", own);
  const { version } = users.engine.swarm.store.view().byName("service", "shop_web")!;
  const Spec = { Name: "shop", Services: [{ Spec: specOf(PRIVATE) }] };
  const withStep = { ...Spec, Services: [{ Spec: own, PreStart: [specOf(PRIVATE).TaskTemplate] }] };
  for (const [path, body] of [
    [`/services/shop_web/update?version=${version}`, specOf(PRIVATE)],
    ["/stacks/shop/plan", { Spec }],
    ["/stacks/shop/deploy", { Spec }],
    ["/stacks/shop/deploy", { Spec: withStep }],
    ["/one-offs", { Service: "shop_web", Stack: Spec }],
  ] as const) {
    expect((await post("deploy", path, body)).text).toContain(`may not use the image ${PRIVATE}`);
  }
});

test.each([
  ["connection refused", 403],
  ["dial tcp: lookup a.test: no such host", 201],
])("while the registry fails with %s, a private image stays private", async (outage, unknown) => {
  const { registry, create } = await setup();
  registry.outage = outage;
  expect(await create(PRIVATE, WRONG)).toBe(403);
  expect(await create("a.test/web:1")).toBe(201);
  expect(await create("a.test/other:1")).toBe(unknown);
});

test("an error that is no outage is a refusal, even if another stack has no login", async () => {
  const { registry, create } = await setup();
  registry.outage = "no basic auth credentials";
  expect(await create("a.test/web:1")).toBe(403);
});

test("the tags that nodes give to uploaded and copied images are refused", async () => {
  const { users, post } = await setup();
  const hex = "a".repeat(64);
  const digest = `sha256:${hex}`;
  await users.engine.swarm.control.createArtifact({
    blobs: [{ digest, size: 1 }],
    holders: [QUEEN],
  });
  const create = async (name: string) =>
    (await post("deploy", "/services/create", specOf(`waggle.invalid/${name}`))).text;
  expect(await create(`registry/copied:${hex}`)).toContain("needs a digest");
  expect(await create(`blog_web:${hex}@${digest}`)).toContain("a tag of waggle.invalid");
});
