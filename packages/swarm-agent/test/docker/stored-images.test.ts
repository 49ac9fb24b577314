import { Readable } from "node:stream";
import { IMAGE_MARKER_REPOSITORIES } from "@waggle/swarm-state/internal";
import { expect, onTestFinished, test } from "vitest";
import type { EngineClient } from "../../src/docker/engine/client.ts";
import { openLoopbackRegistry } from "../../src/docker/images/loopback-registry.ts";
import { StoredImages } from "../../src/docker/images/stored-images.ts";
import type { AgentClock } from "../../src/index.ts";
import { never } from "../support/processes.ts";

const [IMAGE, LAYER, OTHER] = ["a", "b", "c"].map((digit) => `sha256:${digit.repeat(64)}`);

test("the registry serves one image, only for reading, and only with its password", async () => {
  const manifest = JSON.stringify({ config: {}, layers: [{ digest: LAYER, size: 5 }] });
  const openBlob = (_artifact: string, digest: string) =>
    Promise.resolve(Readable.from([Buffer.from(digest === IMAGE ? manifest : "layer")]));
  const registry = await openLoopbackRegistry({ openBlob }, IMAGE!, never);
  onTestFinished(() => registry.close());
  const login = Buffer.from(registry.registryAuth, "base64url").toString();
  const { username, password } = JSON.parse(login) as Record<string, string>;
  const ask = async (path: string, { method = "GET", secret = password } = {}) => {
    const headers = { authorization: `Basic ${btoa(`${username}:${secret}`)}` };
    const response = await fetch(`http://${registry.host}/v2/web/${path}`, { method, headers });
    return `${response.status} ${await response.text()}`.trim();
  };
  expect(await ask(`manifests/${IMAGE}`)).toBe(`200 ${manifest}`);
  expect(await ask(`blobs/${LAYER}`)).toBe("200 layer");
  expect(await ask(`blobs/${LAYER}`, { secret: "wrong" })).toBe("401");
  expect(await ask(`blobs/${OTHER}`)).toBe("404");
  expect(await ask(`blobs/${LAYER}`, { method: "PUT" })).toBe("405");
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
