import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { type Engine, filters, inactive, openEngine } from "../support/engine.ts";
import { serviceRequest } from "../support/requests.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine({ now: () => 1_795_000_000_460 });
});

afterEach(() => engine.close());

const data = Buffer.from("hello\n").toString("base64");

async function create(kind: string, name: string, change: object = {}): Promise<string> {
  const body = { Name: name, Labels: { tier: name }, Data: data, ...change };
  const answer = await engine.call("POST", `/v1.50/${kind}s/create`, { body });
  expect(answer.status, answer.text).toBe(201);
  return (answer.json as { readonly ID: string }).ID;
}

async function refused(method: string, path: string, body?: unknown): Promise<[number, string]> {
  const answer = await engine.call(method, path, { body });
  return [answer.status, (answer.json as { readonly message: string }).message];
}

test("a config is shown as it was posted, a secret without its data", async () => {
  const templated = { Templating: { Name: "golang" } };
  const config = await create("config", "web.conf", templated);
  const secret = await create("secret", "key", templated);
  const shown = (id: string, spec: object): object => ({
    ID: id,
    Version: { Index: expect.any(Number) as number },
    CreatedAt: "2026-11-18T11:06:40.46Z",
    UpdatedAt: "2026-11-18T11:06:40.46Z",
    Spec: { ...spec, ...templated },
  });
  const shownConfig = shown(config, { Name: "web.conf", Labels: { tier: "web.conf" }, Data: data });
  expect((await engine.call("GET", "/configs/web.conf")).json).toEqual(shownConfig);
  expect((await engine.call("GET", "/configs")).json).toEqual([shownConfig]);
  const shownSecret = shown(secret, { Name: "key", Labels: { tier: "key" } });
  expect((await engine.call("GET", `/secrets/${secret.slice(0, 12)}`)).json).toEqual(shownSecret);
  expect((await engine.call("GET", "/secrets")).json).toEqual([shownSecret]);
});

describe.each(["secret", "config"])("%s", (kind) => {
  test("filters match any name or id, and all labels", async () => {
    const db = await create(kind, "db");
    const db2 = await create(kind, "db2");
    const web = await create(kind, "web");
    const found = async (filter: unknown): Promise<string[]> => {
      const answer = await engine.call("GET", `/${kind}s?${filters(filter)}`);
      return (answer.json as { readonly ID: string }[]).map((each) => each.ID);
    };
    expect(await found({ name: { db: true } })).toEqual([db, db2].sort());
    expect(await found({ names: { db: true } })).toEqual([db]);
    expect(await found({ names: ["db"], id: [web.slice(0, 20)] })).toEqual([db, web].sort());
    expect(await found({ name: ["db"], label: ["tier=db2"] })).toEqual([db2]);
    expect(await refused("GET", `/${kind}s?${filters({ x: [] })}`)).toEqual([
      400,
      "invalid filter 'x'",
    ]);
  });

  test("only labels can be changed, but the request may repeat the data", async () => {
    const id = await create(kind, "db");
    const { version } = engine.swarm.store.view().get(kind as "secret", id)!;
    const update = (change: object, at = version) =>
      engine.call("POST", `/${kind}s/db/update?version=${at}`, {
        body: { Name: "db", Labels: { a: "b" }, Data: data, ...change },
      });
    const answer = await update({ Data: Buffer.from("other").toString("base64") });
    expect(answer).toMatchObject({
      status: 400,
      json: {
        message: "rpc error: code = InvalidArgument desc = only updates to Labels are allowed",
      },
    });
    expect(await update({}, 1)).toMatchObject({ status: 500 });
    expect(await update({})).toMatchObject({ status: 200, text: "" });
    expect((await engine.call("GET", `/${kind}s/db`)).json).toMatchObject({
      Spec: { Labels: { a: "b" } },
    });
    expect((await refused("POST", `/${kind}s/db/update`, {}))[1]).toMatch(
      new RegExp(`^invalid ${kind} version ''`),
    );
  });

  test("cannot be removed while a service uses it", async () => {
    const id = await create(kind, "db");
    const references = {
      secret: {
        Secrets: [
          { File: { Name: "x", UID: "0", GID: "0", Mode: 292 }, SecretID: id, SecretName: "db" },
        ],
      },
      config: {
        Configs: [
          { File: { Name: "x", UID: "0", GID: "0", Mode: 292 }, ConfigID: id, ConfigName: "db" },
        ],
      },
    };
    const container = { Image: "nginx", ...references[kind as "secret"] };
    await engine.call("POST", "/services/create", {
      body: serviceRequest("web", { TaskTemplate: { ContainerSpec: container } }),
    });
    expect(await refused("DELETE", `/${kind}s/db`)).toEqual([
      400,
      `rpc error: code = InvalidArgument desc = ${kind} 'db' is in use by the following service: web`,
    ]);
    await engine.call("DELETE", "/services/web");
    expect(await engine.call("DELETE", `/${kind}s/db`)).toMatchObject({ status: 204, text: "" });
    expect(await refused("DELETE", `/${kind}s/db`)).toEqual([404, `${kind} db not found`]);
    expect(await refused("GET", `/${kind}s/db`)).toEqual([404, `${kind} db not found`]);
  });

  test("names are unique", async () => {
    await create(kind, "db");
    expect(await refused("POST", `/${kind}s/create`, { Name: "db", Data: data })).toEqual([
      409,
      `rpc error: code = AlreadyExists desc = ${kind} db already exists`,
    ]);
    const body = { Name: "x", Data: "eA==", Driver: { Name: "vault" } };
    // Docker defines a driver only for secrets.
    expect(await engine.call("POST", `/${kind}s/create`, { body })).toMatchObject(
      kind === "secret"
        ? {
            status: 501,
            text: expect.stringMatching(/SecretSpec.Driver is not supported: /) as unknown,
          }
        : { status: 201 },
    );
  });

  test("only managers serve them", async () => {
    engine.status = inactive;
    for (const path of [`/${kind}s`, `/${kind}s/x`]) {
      expect((await refused("GET", path))[0]).toBe(503);
    }
  });
});
