import type { ServerResponse } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { PULL_PROGRESS_INTERVAL_MS } from "../../src/docker/images/pull-image.ts";
import { PULL_SILENCE_MS } from "../../src/docker/limits.ts";
import { settle } from "../support/clock.ts";
import { setupDocker } from "../support/docker.ts";
import type { DockerSetup } from "../support/docker.ts";
import type { ReceivedCall } from "../support/fake-engine.ts";
import { refuse } from "../support/fake-engine.ts";
import { never } from "../support/processes.ts";
import { id } from "../support/tasks.ts";

const step = { signal: never };
const image = "registry.example:5000/team/web:1.2";

interface Pull {
  readonly call: ReceivedCall;
  say(...lines: readonly object[]): void;
  end(): void;
}

/** An Engine whose pulls do what the test says. */
async function setup(): Promise<DockerSetup & { pulls: Pull[]; hasImage: () => void }> {
  const docker = await setupDocker();
  const pulls: Pull[] = [];
  const open = new Set<ServerResponse>();
  onTestFinished(() => {
    for (const response of open) response.destroy();
  });
  docker.engine.routes.set("POST /images/create", (call, response) => {
    open.add(response);
    response.flushHeaders();
    pulls.push({
      call,
      say: (...lines) => response.write(lines.map((line) => `${JSON.stringify(line)}\n`).join("")),
      end: () => response.end(),
    });
  });
  const hasImage = (): void => {
    docker.engine.routes.set(`GET /images/${image}/json`, (_, response) => response.end("{}"));
  };
  return { ...docker, pulls, hasImage };
}

async function untilPull(pulls: readonly Pull[], count = 1): Promise<Pull> {
  await expect.poll(() => pulls.length, { interval: 1 }).toBe(count);
  return pulls[count - 1]!;
}

const downloading = (layer: string, current: number, total: number): object => ({
  status: "Downloading",
  progressDetail: { current, total },
  id: layer,
});

test("all tasks of an image share one pull, with the credentials of the spec", async () => {
  const { clock, controller, engine, pulls } = await setup();
  const seen: string[] = [];
  const onProgress = (message: string): void => {
    seen.push(message);
  };
  const registryAuth = "eyJ1c2VybmFtZSI6InUifQ==";
  const tasks = [
    await controller({ image, registryAuth }),
    await controller({ image, registryAuth }, { id: id("b") }),
  ];
  const prepared = Promise.all(tasks.map((task) => task.prepare({ ...step, onProgress })));
  const pull = await untilPull(pulls);
  expect(pull.call.query.toString()).toBe("fromImage=registry.example%3A5000%2Fteam%2Fweb&tag=1.2");
  expect(pull.call.headers["x-registry-auth"]).toBe(registryAuth);
  pull.say({ status: "Pulling from team/web", id: "1.2" });
  await expect.poll(() => seen, { interval: 1 }).toEqual(Array(2).fill(`pulling ${image}`));
  pull.say(downloading("a", 1_000_000, 20_000_000), downloading("b", 500_000, 10_000_000));
  await settle();
  await clock.advance(PULL_PROGRESS_INTERVAL_MS);
  pull.say({ status: "Download complete", id: "b" });
  await expect.poll(() => seen.at(-1), { interval: 1 }).toBe(`pulling ${image}: 11 of 30 MB`);
  expect(seen).toHaveLength(4);
  pull.end();
  await prepared;
  expect(engine.containers.all).toHaveLength(2);
  expect(pulls).toHaveLength(1);
});

test("a pull continues after its task aborts, and the next attempt joins it", async () => {
  const { controller, pulls } = await setup();
  const task = await controller({ image });
  const abort = new AbortController();
  const first = task.prepare({ signal: abort.signal });
  const pull = await untilPull(pulls);
  abort.abort(new Error("abandoned"));
  await expect(first).rejects.toThrow("abandoned");
  const second = task.prepare(step);
  await settle();
  pull.end();
  await second;
  expect(pulls).toHaveLength(1);
});

test.each([
  [{ errorDetail: { message: "unauthorized: authentication required" } }, "image-unavailable"],
  [{ error: "manifest for web:1.2 not found" }, "image-unavailable"],
  [{ errorDetail: { message: "dial tcp 192.0.2.9:443: connection refused" } }, "temporary"],
])("a pull that fails after it began: %o", async (line, code) => {
  const { controller, pulls } = await setup();
  const prepared = (await controller({ image })).prepare(step);
  const pull = await untilPull(pulls);
  pull.say({ status: "Pulling" }, line);
  pull.end();
  const message = "errorDetail" in line ? line.errorDetail.message : line.error;
  await expect(prepared).rejects.toMatchObject({
    code,
    message: `pulling ${image} failed: ${message}`,
  });
});

test("a local image is used if it cannot be pulled again", async () => {
  const { controller, engine, hasImage, pulls, warnings } = await setup();
  engine.routes.set("POST /images/create", (_, response) => refuse(response, 500, "no registry"));
  hasImage();
  await (await controller({ image })).prepare(step);
  expect(pulls).toHaveLength(0);
  expect(warnings).toContain("could not pull an image again; using the existing one");
});

test("a digest is pulled only if it is missing locally", async () => {
  const { controller, engine, pulls } = await setup();
  const pinned = `nginx:1.27@sha256:${"ab".repeat(32)}`;
  const prepared = (await controller({ image: pinned })).prepare(step);
  const pull = await untilPull(pulls);
  expect(pull.call.query.get("fromImage")).toBe("nginx");
  expect(pull.call.query.get("tag")).toBe(`sha256:${"ab".repeat(32)}`);
  pull.end();
  await prepared;
  engine.routes.set(`GET /images/${pinned}/json`, (_, response) => response.end("{}"));
  await (await controller({ image: pinned }, { id: id("b") })).prepare(step);
  expect(pulls).toHaveLength(1);
});

test("a pull from a silent registry times out, and the next attempt pulls again", async () => {
  const { clock, controller, pulls } = await setup();
  const task = await controller({ image });
  for (const attempt of [1, 2]) {
    const prepared = expect(task.prepare(step)).rejects.toMatchObject({
      code: "temporary",
      message: "the registry sent nothing for 5 minutes",
    });
    (await untilPull(pulls, attempt)).say({ status: "Pulling" });
    await settle();
    await clock.advance(PULL_SILENCE_MS);
    await prepared;
  }
});

test("a pull whose connection is cut is tried again", async () => {
  const { controller, engine, pulls } = await setup();
  const task = await controller({ image });
  engine.fail("POST /images/create", "cut-before");
  await expect(task.prepare(step)).rejects.toMatchObject({ code: "temporary" });
  const prepared = task.prepare(step);
  (await untilPull(pulls)).end();
  await prepared;
});
