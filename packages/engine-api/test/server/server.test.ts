import { connect } from "node:net";
import { afterEach, beforeEach, expect, test } from "vitest";
import {
  JSON_VALUES_MAX,
  PATH_PARAMETER_LENGTH_MAX,
  REQUEST_BODY_BYTES_MAX,
} from "../../src/limits.ts";
import { type Engine, inactive, openEngine } from "../support/engine.ts";
import { serviceRequest } from "../support/requests.ts";

let engine: Engine;

beforeEach(async () => {
  engine = await openEngine();
});

afterEach(() => engine.close());

const pingHeaders = {
  "api-version": "1.50",
  "docker-experimental": "false",
  ostype: "linux",
  "waggle-api": "1",
  "builder-version": "1",
  "cache-control": "no-cache, no-store, must-revalidate",
  pragma: "no-cache",
  "content-type": "text/plain; charset=utf-8",
};

test.each(["/_ping", "/v1.41/_ping"])("a ping returns the API version: %s", async (path) => {
  const head = await engine.call("HEAD", path);
  expect(head).toMatchObject({ status: 200, text: "", headers: pingHeaders });
  const get = await engine.call("GET", path);
  expect(get).toMatchObject({ status: 200, text: "OK", headers: pingHeaders });
});

test("a ping returns the node's role in the swarm", async () => {
  const swarm = async (): Promise<unknown> =>
    (await engine.call("HEAD", "/_ping")).headers["swarm"];
  expect(await swarm()).toBe("active/manager");
  engine.hasControl = false;
  expect(await swarm()).toBe("active/worker");
  engine.status = inactive;
  expect(await swarm()).toBe("inactive");
});

test("errors have the exact content type that the command line expects", async () => {
  const answer = await engine.call("GET", "/v1.50/services/nope");
  expect(answer.status).toBe(404);
  expect(answer.headers["content-type"]).toBe("application/json");
  expect(answer.headers["api-version"]).toBe("1.50");
  expect(answer.text).toBe('{"message":"service nope not found"}\n');
});

test.each([
  ["GET", "/nothing"],
  ["GET", "/vX/services"],
  ["GET", "/v1.50"],
  ["GET", "/v1.50/services/"],
  ["PUT", "/services"],
  ["HEAD", "/services"],
  ["GET", "/services/%zz"],
  ["GET", `/services/${"a".repeat(PATH_PARAMETER_LENGTH_MAX + 1)}`],
])("%s %s is not found", async (method, path) => {
  const answer = await engine.call(method, path);
  expect(answer.status).toBe(404);
  expect(answer.headers["content-type"]).toBe("application/json");
  expect(answer.headers["waggle-reason"]).toBe("unknown-route");
  if (method !== "HEAD") expect(answer.json).toEqual({ message: "page not found" });
});

test("a path with double slashes is redirected to the clean path", async () => {
  const answer = await engine.call("GET", "//v1.50//services?status=true");
  expect(answer.status).toBe(301);
  expect(answer.headers.location).toBe("/v1.50/services?status=true");
});

test("OPTIONS is answered on every path", async () => {
  const answer = await engine.call("OPTIONS", "/services");
  expect(answer).toMatchObject({ status: 200, text: "" });
});

test("a client that is too old gets a plain text error, and one that is too new gets JSON", async () => {
  const old = await engine.call("GET", "/v1.23/services");
  expect(old.status).toBe(400);
  expect(old.headers["content-type"]).toMatch(/^text\/plain/);
  expect(old.text).toBe(
    "client version 1.23 is too old. Minimum supported API version is 1.24, please upgrade your client to a newer" +
      " version\n",
  );
  const young = await engine.call("GET", "/v1.51/services");
  expect(young.status).toBe(400);
  expect(young.json).toEqual({
    message: "client version 1.51 is too new. Maximum supported API version is 1.50",
  });
  expect((await engine.call("GET", "/v1.24/services")).status).toBe(200);
});

test("unknown query parameters are ignored, also a large copy of the body", async () => {
  expect((await engine.call("GET", "/v1.50/services?stat=true")).status).toBe(200);
  const body = { Name: "large", Data: "AAAA".repeat(100_000) };
  const path = `/secrets/create?${new URLSearchParams(body).toString()}`;
  expect((await engine.call("POST", path, { body })).status).toBe(201);
});

test.each([
  ["/swarm/restore?dryrun=true", {}, "POST /swarm/restore has no parameter dryrun"],
  ["/swarm/recover?dryRun=true", {}, "POST /swarm/recover has no parameter dryRun"],
  ["/swarm/recover", { Dry: true }, "RecoveryRequest has no field Dry"],
  ["/services/rebalance", { Dry: true }, "RebalanceRequest has no field Dry"],
])("a misspelled dry run is refused: %s %j", async (path, body, reason) => {
  expect(await engine.call("POST", path, { body })).toMatchObject({
    status: 400,
    json: { message: `${reason}. Nothing changed` },
  });
});

test("a URL of more than the limit is refused", async () => {
  const answer = await engine.call("GET", `/services?filters=${"a".repeat(1024 * 1024)}`);
  expect(answer.status).toBe(414);
});

const create = "/v1.50/services/create";

test.each([
  ["malformed", "{", /^invalid JSON: /],
  ["followed by more", "{} {}", /^unexpected content after JSON$/],
  ["a list", "[]", /^invalid JSON: the body: expected an object$/],
  ["a text", '"text"', /^invalid JSON: the body: expected an object$/],
  ["of the wrong type", '{"Name":7}', /^invalid JSON: field Name: /],
  ["nested deeply", `{"a":${"[".repeat(200_000)}${"]".repeat(200_000)}}`, /more than 64 levels/],
  ["empty, which is no service", "", /^mismatched Runtime and \*Spec fields$/],
  ["null, which is no service", "null", /^mismatched Runtime and \*Spec fields$/],
])("a body that is %s", async (_name, body, message) => {
  const answer = await engine.call("POST", create, { body });
  expect(answer.status).toBe(400);
  expect((answer.json as { message: string }).message).toMatch(message);
  expect(await engine.swarm.control.listServices()).toEqual([]);
});

test.each([
  ["labels", (fields: string) => `{"Name":"web","Labels":{${fields}}}`],
  ["unknown fields", (fields: string) => `{${fields}}`],
])("a body with very many %s is refused before it is parsed", async (_name, body) => {
  const fields = Array.from({ length: 100_000 }, (_, at) => `"k${at}":"v"`).join(",");
  const answer = await engine.call("POST", create, { body: body(fields) });
  expect(answer.status).toBe(413);
  expect(answer.json).toEqual({
    message: `the request body has more than ${JSON_VALUES_MAX} values. Nothing changed`,
  });
});

test("a body whose content type is not JSON is refused", async () => {
  const headers = { "Content-Type": "text/plain" };
  const answer = await engine.call("POST", create, { body: "{}", headers });
  expect(answer.status).toBe(400);
  expect(answer.json).toEqual({
    message: "unsupported Content-Type header (text/plain): must be 'application/json'",
  });
  const withCharset = { "Content-Type": "application/json; charset=utf-8" };
  const fine = await engine.call("POST", create, { body: serviceRequest(), headers: withCharset });
  expect(fine.status).toBe(201);
});

test("a key such as __proto__ does not change prototypes", async () => {
  const rest = JSON.stringify(serviceRequest("web", { Labels: undefined })).slice(1);
  const polluted = `{"__proto__":{"Name":"evil"},"Labels":{"__proto__":"x"},${rest}`;
  expect((await engine.call("POST", create, { body: polluted })).status).toBe(201);
  expect(Object.getOwnPropertyNames(Object.prototype)).not.toContain("Name");
  expect((await engine.call("GET", "/services/web")).status).toBe(200);
});

test("a body over the limit gets an error, and the connection can be reused", async () => {
  const socket = connect(engine.socketPath);
  const heard: string[] = [];
  socket.setEncoding("utf8").on("data", (text: string) => heard.push(text));
  const length = REQUEST_BODY_BYTES_MAX + 100_000;
  socket.write(
    `POST ${create} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: ${length}\r\n\r\n`,
  );
  socket.write("x".repeat(length));
  socket.write("GET /_ping HTTP/1.1\r\nHost: x\r\n\r\n");
  await expect.poll(() => heard.join("")).toMatch(/^HTTP\/1\.1 413 [^]*HTTP\/1\.1 200 OK[^]*OK$/);
  socket.destroy();
});

test("a client that disconnects during a body changes nothing", async () => {
  const socket = connect(engine.socketPath);
  socket.write(
    `POST ${create} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 999\r\n\r\n{"Na`,
  );
  await new Promise<void>((resolve) => socket.end(resolve));
  expect((await engine.call("GET", "/services")).json).toEqual([]);
});

test("an upgrade waits for the answers before it on its connection", async () => {
  const socket = connect(engine.socketPath);
  let heard = "";
  socket.setEncoding("utf8").on("data", (text: string) => (heard += text));
  const ping = "GET /_ping HTTP/1.1\r\nHost: x\r\n";
  socket.write(`${ping}\r\n${ping}\r\n${ping}Connection: Upgrade\r\nUpgrade: tcp\r\n\r\n`);
  await expect.poll(() => heard.match(/HTTP\/1\.1 200 OK/g)?.length).toBe(3);
  socket.destroy();
});

test("an upgrade whose body is still missing waits for the answers before it too", async () => {
  const socket = connect(engine.socketPath);
  const get = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: x\r\n`;
  const upgrade = "Connection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 2\r\n";
  socket.write(`${get("/services")}\r\n${get("/services")}\r\n${get("/_ping")}${upgrade}\r\n`);
  const heard = Buffer.concat(await socket.toArray()).toString();
  expect(heard.match(/\[\]|OK$/g)).toEqual(["[]", "[]", "OK"]);
});

test("invalid HTTP closes only its own connection", async () => {
  const socket = connect(engine.socketPath);
  socket.end("\u0016\u0003\u0001 not http\r\n\r\n");
  await new Promise((resolve) => socket.once("close", resolve).resume());
  expect((await engine.call("GET", "/_ping")).text).toBe("OK");
});

test("an error of a port gives status 500", async () => {
  engine.ports.system.info = () => {
    throw new Error("no machine");
  };
  const answer = await engine.call("GET", "/_ping");
  expect(answer.status).toBe(500);
  expect(answer.json).toEqual({ message: "no machine" });
});
