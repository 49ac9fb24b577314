import { afterEach, beforeEach, expect, test } from "vitest";
import { type Engine, openEngine } from "../support/engine.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine();
});

afterEach(() => engine.close());

test.each(["/containers/json?all=1", "/images/json", "/plugins"])("%s is empty", async (path) => {
  expect(await engine.call("GET", `/v1.50${path}`)).toMatchObject({ status: 200, json: [] });
});

test("lists with other formats are empty too", async () => {
  expect((await engine.call("GET", "/volumes")).json).toEqual({ Volumes: [], Warnings: null });
  expect((await engine.call("GET", "/system/df")).json).toMatchObject({
    Images: [],
    LayersSize: 0,
  });
});

test.each([
  ["/containers/x/json", "No such container: x"],
  ["/images/x/json", "No such image: x:latest"],
  ["/images/a.b:5000/x/y:1/json", "No such image: a.b:5000/x/y:1"],
  ["/images/a.b:5000/x/json", "No such image: a.b:5000/x:latest"],
  ["/volumes/x", "get x: no such volume"],
  ["/plugins/a/b/json", 'plugin "a/b" not found'],
])("nothing is found at %s", async (path, message) => {
  expect(await engine.call("GET", `/v1.50${path}`)).toMatchObject({
    status: 404,
    json: { message },
  });
});

test("images have no digest", async () => {
  const answer = await engine.call("GET", "/v1.50/distribution/a/b:latest/json");
  expect(answer).toMatchObject({ status: 200, json: { Descriptor: { digest: "" } } });
});

test.each([
  ["POST", "/containers/create"],
  ["POST", "/images/create?fromImage=x"],
  ["GET", "/images/x/history"],
  ["POST", "/build"],
  ["POST", "/auth"],
  ["HEAD", "/containers/x/archive"],
  ["POST", "/networks/create"],
])("%s %s needs an engine", async (method, path) => {
  const options = method === "POST" ? { body: { Name: "x" } } : {};
  const answer = await engine.call(method, `/v1.50${path}`, options);
  expect(answer.status).toBe(501);
  if (method === "HEAD") return;
  expect(answer.json).toEqual({
    message: "this node has no container engine: start Docker Engine on it, or ask another node",
  });
});
