import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { addAbortSignal, PassThrough, Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { setImmediate } from "node:timers/promises";
import { IMAGE_MARKER_REPOSITORIES } from "@waggle/swarm-state/internal";
import { expect, onTestFinished, test, vi } from "vitest";
import type { EngineClient } from "../../src/docker/engine/client.ts";
import { parseImageName } from "../../src/docker/images/image-name.ts";
import { openLoopbackRegistry } from "../../src/docker/images/loopback-registry.ts";
import { StoredImages } from "../../src/docker/images/stored-images.ts";
import { PULL_SILENCE_MS } from "../../src/docker/limits.ts";
import type { AgentClock, ArtifactSource } from "../../src/index.ts";
import { createManualClock } from "../support/clock.ts";
import { never } from "../support/processes.ts";

const [IMAGE, LAYER, OTHER] = ["a", "b", "c"].map((digit) => `sha256:${digit.repeat(64)}`);
const MANIFEST = JSON.stringify({ config: {}, layers: [{ digest: LAYER, size: 5 }] });

type GetLayer = () => Promise<IncomingMessage>;

test("the registry serves one image, only for reading, and only with its password", async () => {
  const openBlob = (_artifact: string, digest: string) =>
    Promise.resolve(Readable.from([Buffer.from(digest === IMAGE ? MANIFEST : "layer")]));
  const registry = await openLoopbackRegistry({ openBlob }, IMAGE!, never);
  onTestFinished(() => registry.close());
  const login = Buffer.from(registry.registryAuth, "base64url").toString();
  const { username, password } = JSON.parse(login) as Record<string, string>;
  const ask = async (path: string, { method = "GET", secret = password } = {}) => {
    const headers = { authorization: `Basic ${btoa(`${username}:${secret}`)}` };
    const response = await fetch(`http://${registry.host}/v2/web/${path}`, { method, headers });
    return `${response.status} ${await response.text()}`.trim();
  };
  expect(await ask(`manifests/${IMAGE}`)).toBe(`200 ${MANIFEST}`);
  expect(await ask(`blobs/${LAYER}`)).toBe("200 layer");
  expect(await ask(`blobs/${LAYER}`, { secret: "wrong" })).toBe("401");
  expect(await ask(`blobs/${OTHER}`)).toBe("404");
  expect(await ask(`blobs/${LAYER}`, { method: "PUT" })).toBe("405");
});

/** Starts a pull. `engine` plays the Engine, and may ask the registry for the layer. */
function startPull(layer: PassThrough, engine: (get: GetLayer, signal: AbortSignal) => unknown) {
  const clock = createManualClock();
  const listeners = new Set<() => void>();
  const artifacts: ArtifactSource = {
    openBlob: (_artifact, digest, signal) =>
      Promise.resolve(
        digest === IMAGE ? Readable.from([Buffer.from(MANIFEST)]) : addAbortSignal(signal, layer),
      ),
    watchProgress: (listener) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
  type Pull = Record<"query" | "headers", Record<string, string>> & { signal: AbortSignal };
  const stream = (_method: string, _path: string, { query, headers, signal }: Pull) => {
    const login = Buffer.from(headers["x-registry-auth"]!, "base64url").toString();
    const { username, password } = JSON.parse(login) as Record<string, string>;
    const url = `http://${query["fromImage"]!.replace("/", "/v2/")}/blobs/${LAYER}`;
    const ask = () => get(url, { auth: `${username}:${password}` });
    return engine(async () => (await once(ask(), "response"))[0] as IncomingMessage, signal);
  };
  const images = new StoredImages({
    engine: { stream } as unknown as EngineClient,
    clock,
    artifacts,
  });
  const report = vi.fn();
  const name = parseImageName(`waggle.invalid/web@${IMAGE}`)!;
  const failure = images.pull({ name, signal: never, report }).catch(String);
  return { clock, listeners, report, failure };
}

test("a pull whose layer waits behind other downloads has a response, and does not time out", async () => {
  const status = Promise.withResolvers<number | undefined>();
  const pull = startPull(new PassThrough(), async (getLayer, signal) => {
    status.resolve((await getLayer()).statusCode);
    await once(signal, "abort");
    throw new Error("aborted");
  });
  const { clock, listeners, report, failure } = pull;
  expect(await status.promise).toBe(200);
  for (let count = 0; count < 4; count++) {
    await clock.advance(PULL_SILENCE_MS / 2);
    for (const listener of listeners) listener();
  }
  expect(report).toHaveBeenCalledTimes(4);
  await clock.advance(PULL_SILENCE_MS);
  expect(await failure).toContain("sent nothing for 5 minutes");
  expect(listeners.size).toBe(0);
});

test("a pull has the Engine's error if the Engine gives up a layer", async () => {
  const layer = new PassThrough();
  const { failure } = startPull(layer, async (getLayer) => {
    (await getLayer()).destroy();
    await new Promise((resolve) => layer.once("close", resolve));
    await setImmediate();
    throw new Error("no space left on device");
  });
  expect(await failure).toBe("Error: no space left on device");
});

test("a pull has the managers' error if they give up a layer", async () => {
  const layer = new PassThrough();
  const { failure } = startPull(layer, async (getLayer) => {
    const response = await getLayer();
    layer.destroy(new Error("no manager has the blob"));
    await finished(response.resume());
  });
  expect(await failure).toMatch(/cannot get the image from the managers: no manager has the blob/);
});

test("a stored image is removed when no container has used it for a day", async () => {
  const wanted = `waggle.invalid/web:${"a".repeat(64)}`;
  const names = ["waggle.invalid/used:1", "waggle.invalid/old:1", wanted, "nginx:latest"];
  const lists: Record<string, object[]> = {
    "/images/json": names.map((name) => ({ Id: name, RepoTags: [name] })),
    "/containers/json": [{ ImageID: names[0] }],
  };
  const removed: string[] = [];
  const call = (method: string, path: string) =>
    Promise.resolve(method === "DELETE" ? removed.push(decodeURIComponent(path)) : lists[path]);
  let hours = 0;
  const images = new StoredImages({
    engine: { call } as unknown as EngineClient,
    clock: { now: () => hours * 3_600_000 } as AgentClock,
  });
  for (; hours < 24; hours++) await images.removeUnused();
  expect(removed).toEqual([]);
  images.use(`waggle.invalid/web@${IMAGE}`);
  await images.removeUnused();
  expect(removed).toEqual(["/images/waggle.invalid/old:1"]);
});

test("a pulled image is removed only if a rollback can get it again, and no user has named it", async () => {
  const marked = (digit: string, mark: string, ...tags: string[]) => ({
    Id: digit,
    RepoTags: [`${mark}:${digit.repeat(64)}`, ...tags],
    RepoDigests: [`a.test/${digit}@sha256:${digit.repeat(64)}`],
  });
  const { pulled, copied } = IMAGE_MARKER_REPOSITORIES;
  const listed = [
    marked("1", pulled),
    marked("2", pulled),
    marked("3", copied),
    marked("4", copied, "mine:1"),
    marked("5", copied),
    { ...marked("6", pulled), RepoTags: null },
  ];
  const removed: string[] = [];
  const call = (method: string, path: string): Promise<unknown> => {
    if (method === "DELETE") removed.push(decodeURIComponent(path).replace(/(\d)\1{63}/, "$1"));
    // The registry has only the first image.
    if (/^\/distribution\/a\.test\/[^1]/.test(path)) return Promise.reject(new Error("denied"));
    return Promise.resolve(path === "/images/json" ? listed : []);
  };
  let hours = 0;
  const images = new StoredImages({
    engine: { call } as unknown as EngineClient,
    clock: { now: () => hours * 3_600_000 } as AgentClock,
  });
  await images.removeUnused();
  images.use(listed[4]!.RepoDigests[0]!);
  hours = 24;
  await images.removeUnused();
  expect(removed).toEqual([
    "/images/a.test/1@sha256:1",
    `/images/${pulled}:1`,
    "/images/a.test/3@sha256:3",
    `/images/${copied}:3`,
  ]);
});
