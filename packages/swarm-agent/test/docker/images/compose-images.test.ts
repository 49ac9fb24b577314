import { Readable } from "node:stream";
import type { Labels, Mount, Task } from "@waggle/swarm-state";
import { IMAGE_MARKER_REPOSITORIES } from "@waggle/swarm-state/internal";
import { expect, test } from "vitest";
import { setupDocker } from "../../support/docker.ts";
import { refuse, reply } from "../../support/fake-engine.ts";
import { never } from "../../support/processes.ts";

const [ORIGINAL, COPY] = ["a".repeat(64), "b".repeat(64)];
const image = `a.test:5000/team/web:1@sha256:${ORIGINAL}`;
const imageCopy = { image, digest: `sha256:${COPY}`, architecture: "amd64" };
const COMPOSE = { service: { name: "shop_web", labels: { "waggle.compose": "true" } } };
const step = { signal: never };

/** An Engine whose registry refuses each login. Without one, it serves the image if `isPublic`. */
async function setup(isPublic: boolean) {
  const openBlob = () => Promise.resolve(Readable.from([Buffer.from("{}")]));
  const docker = await setupDocker({ artifacts: { openBlob } });
  const { routes, calls } = docker.engine;
  routes.set("GET /version", (_, response) => reply(response, 200, { Arch: "amd64" }));
  routes.set("POST /images/create", ({ query, headers }, response) => {
    const from = query.get("fromImage")!;
    if (from.startsWith("a.test") && (!isPublic || "x-registry-auth" in headers)) {
      refuse(response, 500, "unauthorized");
      return;
    }
    routes.set(`POST /images/${from}@${query.get("tag")}/tag`, (_, tagged) => reply(tagged, 201));
    if (isPublic) routes.set(`GET /images/${image}/json`, (_, found) => reply(found, 200, {}));
    reply(response, 200, {});
  });
  const tags = () =>
    calls
      .filter(({ name }) => name.endsWith("/tag"))
      .map(({ query }) => [...query.values()].join(":"));
  return { ...docker, tags };
}

test("a node runs the managers' copy if the login has expired", async () => {
  const { controller, container } = await setup(false);
  await (await controller({ image, imageCopy, registryAuth: "old" }, COMPOSE)).prepare(step);
  expect(container().body.Image).toBe(`waggle.invalid/web:${COPY}`);
});

test.each([{ architecture: "arm64" }, { image: "another" }])(
  "a node does not run a copy with %o",
  async (change) => {
    const { controller } = await setup(false);
    const task = await controller({ image, imageCopy: { ...imageCopy, ...change } }, COMPOSE);
    await expect(task.prepare(step)).rejects.toThrow("unauthorized");
  },
);

test("a public image is pulled although the login has expired, and is marked as the node's", async () => {
  const { controller, container, tags } = await setup(true);
  await (await controller({ image, registryAuth: "old" }, COMPOSE)).prepare(step);
  expect(container().body.Image).toBe(image);
  expect(tags()).toEqual([`${IMAGE_MARKER_REPOSITORIES.pulled}:${ORIGINAL}`]);
});

test("an image is not marked for a service of Docker's API, or if the Engine had it", async () => {
  const { controller, tags } = await setup(true);
  await (await controller({ image })).prepare(step);
  await (await controller({ image }, COMPOSE)).prepare(step);
  expect(tags()).toEqual([]);
});

const tag = image.replace(/@.*/, "");

/**
 * Prepares a task on an Engine that has the images `here`, oldest first. `given` is the image of
 * the Compose file.
 */
async function prepareWith(policy: string, given: string, wanted: string, here: string[]) {
  const { controller, container, engine } = await setup(true);
  for (const [at, name] of here.entries()) {
    engine.routes.set(`GET /images/${name}/json`, (_, response) =>
      reply(response, 200, { Created: new Date(at) }),
    );
  }
  const labels = { "waggle.pull-policy": policy, "com.docker.stack.image": given };
  const task = await controller({ image: wanted }, { service: { name: "shop_web", labels } });
  await task.prepare(step);
  const hasPulled = engine.calls.some(({ name }) => name === "POST /images/create");
  return `${hasPulled ? "pulled" : "own"} ${container().body.Image}`;
}

test.each(["never", "missing"])("with pull_policy %s, a node uses what it has", async (policy) => {
  expect(await prepareWith(policy, tag, tag, [tag])).toBe(`own ${tag}`);
  expect(await prepareWith(policy, tag, image, [tag])).toBe(`own ${tag}`);
  expect(await prepareWith(policy, tag, image, [tag, image])).toBe(`own ${image}`);
  expect(await prepareWith(policy, tag, image, [image, tag])).toBe(`own ${tag}`);
});

const rows: Mount = { type: "volume", source: "rows", target: "/data", readOnly: false };
const keptVolumes = [{ name: "shop_web.1.data", target: "/data" }];
const labelled = (labels: Labels) => ({ service: { name: "shop_web", labels } });
const ALWAYS = labelled({ ...COMPOSE.service.labels, "waggle.pull-policy": "always" });

test.each<[string, string, Mount[], Partial<Task>]>([
  ["keeps", "a volume", [rows], COMPOSE],
  ["keeps", "a host path", [{ ...rows, type: "bind", source: "/srv/rows" }], COMPOSE],
  ["keeps", "a volume of its image", [], { ...COMPOSE, keptVolumes }],
  ["pulls", "no data", [], { ...COMPOSE, keptVolumes: [] }],
  ["pulls", "a read-only volume", [{ ...rows, readOnly: true }], COMPOSE],
  ["pulls", "data and the policy always", [rows], ALWAYS],
  ["pulls", "data, outside of Compose", [rows], labelled({})],
])("a node %s a tag without a digest for a task with %s", async (outcome, _, mounts, fields) => {
  const { controller, engine } = await setup(true);
  engine.routes.set(`GET /images/${tag}/json`, (_, found) => reply(found, 200, { Os: "linux" }));
  await (await controller({ image: tag, mounts }, fields)).prepare(step);
  const hasPulled = engine.calls.some(({ name }) => name === "POST /images/create");
  expect(hasPulled ? "pulls" : "keeps").toBe(outcome);
});

test("pull_policy missing pulls what the node lacks, and no tag replaces a digest of the file", async () => {
  expect(await prepareWith("missing", tag, image, [])).toBe(`pulled ${image}`);
  expect(await prepareWith("missing", image, image, [tag])).toBe(`pulled ${image}`);
});

test("pull_policy never takes images only from the managers", async () => {
  await expect(prepareWith("never", tag, tag, [])).rejects.toMatchObject({
    code: "image-unavailable",
  });
  const stored = `waggle.invalid/web@sha256:${COPY}`;
  expect(await prepareWith("never", tag, stored, [tag])).toBe(`pulled waggle.invalid/web:${COPY}`);
});
