import type { Mount } from "@waggle/swarm-state";
import { EXTERNAL_VOLUME_LABEL, STACK_LABEL } from "@waggle/swarm-state/internal";
import { describe, expect, test } from "vitest";
import { app, bound, named, StagedData } from "./staged-data.ts";
import { file, service, stack, StagedStack, using } from "./staged-stack.ts";

const withValues = (variable: string, secret = "x") =>
  stack([service("web", "1", { container: { env: [variable] }, secrets: using("key") })], {
    secrets: [file("key", secret)],
  });

test("the managers refuse a hazard, and write nothing, until the request names its code", async () => {
  const run = await StagedStack.start();
  await run.deploy(withValues("TOKEN=1"));
  const secrets = run.names("secret");
  for (const more of [{}, { force: true }, { accept: ["older-commit", "all"] }]) {
    await expect(run.submit(withValues("TOKEN=", "y"), more)).rejects.toMatchObject({
      code: "failed-precondition",
      message: expect.stringMatching(
        /TOKEN of web .* Nothing changed.*--accept value-emptied/,
      ) as string,
    });
  }
  expect([run.latest?.number, run.names("secret")]).toEqual([1, secrets]);
  const accept = ["value-emptied"];
  expect(await run.deploy(withValues("TOKEN="), { accept })).toEqual(["1 deployed", "2 deployed"]);
  expect((await run.deploy(withValues("TOKEN=", "y"))).at(-1)).toBe("3 deployed");
});

test.each([
  [withValues("TOKEN="), ["variable TOKEN"]],
  [withValues("TOKEN"), ["variable TOKEN"]],
  [withValues("TOKEN=1", "\n"), ["secret key"]],
  [withValues("TOKEN=2", "y"), []],
  [withValues("OTHER="), []],
])("a value that becomes empty is a hazard: %#", async (spec, names) => {
  const run = await StagedStack.start();
  await run.deploy(withValues("TOKEN=1"));
  expect(await run.hazards(spec)).toEqual(
    names.map((name): unknown => expect.stringContaining(`value-emptied: The ${name} of web`)),
  );
});

describe("the data of another stack", () => {
  const claimed = (owner: string) => named("rows", { [STACK_LABEL]: owner });
  const share = (owner: string, device = ":/rows"): Mount => ({
    ...named(`${owner}_rows`),
    volume: {
      labels: { [STACK_LABEL]: owner },
      driver: { name: "local", options: { type: "nfs", o: "addr=nas,password=x", device } },
    },
  });
  const staging = (mount: Mount, key = "db") => stack([app(`staging_${key}`, "1", [mount])]);
  const STAGING = { name: "staging" };

  async function start(mount: Mount): Promise<StagedStack> {
    const data = await StagedData.start();
    await data.put("/srv/rows", { a: 1 });
    await data.staged.deploy(stack([app("shop_db", "1", [mount])]));
    return data.staged;
  }

  test("need `external`, whatever the request accepts", async () => {
    const run = await start(claimed("shop"));
    const accepting = { ...STAGING, accept: ["foreign-data"] };
    await expect(run.submit(staging(claimed("staging"), "other"), accepting)).rejects.toThrow(
      /volume rows belongs to the stack shop. Nothing changed.*`external: true`/,
    );
    const external = named("rows", { [EXTERNAL_VOLUME_LABEL]: "true" });
    expect(await run.hazards(staging(external), STAGING)).toEqual([]);
  });

  test("are a hazard once, if that stack was removed", async () => {
    const run = await start(claimed("shop"));
    await Promise.all([run.swarm.api.removeStack({ name: "shop" }), run.pass(5_000)]);
    const spec = staging(claimed("staging"));
    expect(await run.hazards(spec, STAGING)).toEqual([expect.stringMatching(/^foreign-data/)]);
    await run.submit(spec, { ...STAGING, accept: ["foreign-data"] });
    await run.pass(5_000);
    expect(await run.hazards(spec, STAGING)).toEqual([]);
  });

  test.each([
    [bound("/srv/rows"), staging(bound("/srv/rows")), ["the path /srv/rows"]],
    [bound("/srv/rows"), staging(bound("/srv/rows", true)), []],
    [bound("/srv/rows"), staging(bound("/srv/rows"), "importer"), []],
    [share("shop"), staging(share("staging")), ["the share nas:/rows"]],
    [share("shop"), staging(share("staging", ":/other")), []],
  ])("are a hazard if the same service writes them: %#", async (mount, spec, places) => {
    const run = await start(mount);
    expect(await run.hazards(spec, STAGING)).toEqual(
      places.map((place): unknown =>
        expect.stringContaining(`data of the stack shop in ${place}.`),
      ),
    );
  });
});

describe("an image from before the current one", () => {
  const db = (tag: string, version = "1") =>
    stack([app("db", version, [named("rows")], { image: `db:${tag}` })]);

  test("is a hazard in a rollback and in a deployment, but the way forward is not", async () => {
    const { staged: run } = await StagedData.start();
    for (const tag of ["15", "16"]) await run.deploy(db(tag));
    const older = [expect.stringMatching(/^older-image: db .* db:16 to the image db:15/)];
    expect(await run.hazards()).toEqual(older);
    expect(await run.hazards(db("15"))).toEqual(older);
    await run.deploy(undefined, { accept: ["older-image"] });
    expect(await run.hazards()).toEqual([]);
  });

  test("stays the older one when its first revision has left the history", async () => {
    const { staged: run } = await StagedData.start();
    await run.deploy(db("15"));
    for (let round = 0; round < 7; round++) {
      await run.deploy(db("16"));
      expect(await run.hazards()).toHaveLength(1);
      await run.deploy(undefined, { accept: ["older-image"] });
    }
    expect(run.service("db")?.spec.task.container.image).toBe("db:15");
  });

  test("is no hazard if the current one has never run", async () => {
    const { staged: run } = await StagedData.start();
    await run.deploy(db("15"));
    await run.deploy(db("16", "missing"), { onFailure: "stop" });
    expect([run.latest?.state, await run.hazards()]).toEqual(["failed", []]);
  });
});
