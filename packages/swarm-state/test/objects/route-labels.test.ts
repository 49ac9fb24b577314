import { expect, test } from "vitest";
import { defaultTaskSpec } from "../../src/index.ts";
import { readRouteLabels, renameRouteSecrets, targetPortsOf } from "../../src/internal.ts";

const labelsOf = (keys: Record<string, string>): Record<string, string> =>
  Object.fromEntries(Object.entries(keys).map(([key, value]) => [`waggle.route.${key}`, value]));

test("labels with the same name are one route, in its normal form", () => {
  const labels = labelsOf({
    "www.host": "www.example.com",
    "www.redirect": "Example.com",
    "api.host": "example.com",
    "api.path": "/api/",
    "api.port": "4000",
    "api.protocol": "h2c",
    "api.max-body": "1.5MB",
    "api.hold": "2m",
    "api.password": "admins",
    host: "Example.COM.",
    port: "3000",
  });
  const site = { host: "example.com", tls: true };
  expect(readRouteLabels({ ...labels, "waggle.routes-of-others": "" }).routes).toEqual([
    { ...site, path: "/", port: 3000 },
    {
      ...site,
      path: "/api",
      port: 4000,
      protocol: "h2c",
      bodyBytesMax: 1_572_864,
      holdMs: 120_000,
      password: "admins",
    },
    { host: "www.example.com", path: "/", redirect: "example.com", tls: true },
  ]);
});

test.each<[Record<string, string>, string]>([
  [{ hots: "a" }, "waggle.route.hots is unknown"],
  [{ "b.port": "1" }, "waggle.route.b.host is missing"],
  [{ "b.host": "b" }, "waggle.route.b.port is missing"],
  ...[
    "https://a.com",
    "a.com:80",
    "*",
    "*a.com",
    "a.*.com",
    "*.*.com",
    "a..com",
    "-a.com",
    "bücher.de",
    "",
  ].map((host): [Record<string, string>, string] => [{ host }, "host must be a host name"]),
  ...["api", "/a//b", "/a/../b", "/a*", "/a?b"].map((path): [Record<string, string>, string] => [
    { path },
    "path must be a prefix",
  ]),
  [{ host: "10.0.0.1" }, "is an IP address"],
  [{ host: "*.a.com" }, "is a wildcard, which gets no automatic certificate"],
  [{ redirect: "*.b.com" }, "redirect must be a host name"],
  [{ port: "65536" }, "port must be a port"],
  [{ tls: "no" }, "tls must be true or false"],
  [{ check: "up" }, "check must be a path"],
  [{ check: "//other.test/up" }, "check must be a path"],
  [{ check: "/a b" }, "check must be a path"],
  [{ hold: "11m" }, "hold must be seconds or minutes"],
  [{ "max-body": "0" }, "max-body must be a size"],
  [{ redirect: "a.com" }, "names the route's own host"],
  [{ redirect: "b.com" }, "port has no effect in a redirect"],
  [{ sticky: "yes" }, "sticky must be cookie, address or false"],
  ...["/ap", "/api/v1", "api", ""].map((prefix): [Record<string, string>, string] => [
    { path: "/api", "strip-prefix": prefix },
    "strip-prefix must be true, false or a start of the path /api",
  ]),
  ...[
    "",
    ",",
    "10.0.0.0/33",
    "010.0.0.1",
    "10.0.0.1/",
    "::1/129",
    "office.test",
    "10.0.0.1 ".repeat(257),
  ].map((allow): [Record<string, string>, string] => [
    { allow },
    "allow must be 1 to 256 addresses",
  ]),
  ...[
    "",
    "A",
    "A b: c",
    "A: ü",
    "A: b\rc",
    "A: b\na: c",
    "Content-Length: 1",
    `A: ${"b".repeat(8_192)}`,
  ].map((lines): [Record<string, string>, string] => [
    { "response-headers": lines },
    "response-headers must be lines",
  ]),
  [{ key: "k" }, "certificate is missing"],
  [{ key: "k", certificate: "c", tls: "false" }, "has no effect without TLS"],
])("%j is a mistake", (keys, problem) => {
  const result = readRouteLabels(labelsOf({ host: "a.com", port: "80", ...keys }));
  expect([result.routes, result.problem]).toEqual([[], expect.stringContaining(problem)]);
});

test("a password in place of its secret's name is not repeated", () => {
  const { problem } = readRouteLabels(labelsOf({ host: "a", port: "1", password: "ann:s3cret" }));
  expect(problem).toBe("the label waggle.route.password must be the name of a secret");
});

test("only the names of secrets are renamed", () => {
  const labels = { ...labelsOf({ "key.host": "a", "key.key": "a" }), "other.key": "a" };
  expect(renameRouteSecrets(labels, () => "b")).toEqual({ ...labels, "waggle.route.key.key": "b" });
});

test("a routed port does not replace the main one", () => {
  const task = defaultTaskSpec({ image: "process", env: ["PORT_9000=9000"] });
  const ports = targetPortsOf(task, undefined, [{ port: 80 }, { port: 9000 }, {}]);
  expect(ports.map(({ protocol, port }) => `${port}/${protocol}`)).toEqual([
    "9000/tcp",
    "9000/udp",
    "80/tcp",
  ]);
});

test("options of the proxy are in a route only while they are on", () => {
  const routeOf = (keys: Record<string, string>) =>
    readRouteLabels(labelsOf({ host: "a", port: "1", path: "/api/v1", ...keys })).routes[0];
  const off = { sticky: "false", "strip-prefix": "false", compress: "false" };
  expect(routeOf(off)).toStrictEqual(routeOf({}));
  expect(routeOf({ "strip-prefix": "/api/" })?.stripPrefix).toBe("/api");
  expect(
    routeOf({
      sticky: "true",
      "strip-prefix": "true",
      compress: "true",
      allow: "10.0.0.0/8, 2001:db8::1",
      "response-headers": "Link: <https://a>; rel=b\r\nServer:",
    }),
  ).toMatchObject({
    sticky: "cookie",
    stripPrefix: "/api/v1",
    compress: true,
    allow: ["10.0.0.0/8", "2001:db8::1"],
    responseHeaders: { Link: "<https://a>; rel=b", Server: "" },
  });
});

test("an open route must not lead to the very pages that another one protects", () => {
  const problemOf = (keys: Record<string, string>) => {
    const admin = { "b.host": "a", "b.port": "1", "b.path": "/x/admin", "b.password": "staff" };
    return readRouteLabels(labelsOf({ host: "a", port: "1", ...admin, ...keys })).problem;
  };
  expect(problemOf({ "b.strip-prefix": "true" })).toContain(
    "the open route a/ leads to the pages that a/x/admin protects",
  );
  expect(problemOf({ "b.strip-prefix": "/x" })).toBeUndefined();
  expect(problemOf({ "b.strip-prefix": "true", "b.port": "2" })).toBeUndefined();
  expect(problemOf({ "b.strip-prefix": "true", allow: "10.0.0.1" })).toBeUndefined();
});
