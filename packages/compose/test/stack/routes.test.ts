import { expect, test } from "vitest";
import { translate, web } from "./support.ts";

async function labelsOf(keys: string, rest = ""): Promise<string[]> {
  const { service } = await translate(web(keys, rest));
  return Object.entries(service("web").Labels ?? {})
    .filter(([name]) => name.startsWith("waggle.route."))
    .map(([name, value]) => `${name.slice("waggle.route.".length)}=${value}`);
}

test("`check: false` becomes a label that nodes do not read as part of a route", async () => {
  const routes =
    "{ host: a.test, port: 80, check: false }, { host: b.test, path: /api/, port: 80, check: false }";
  const { service } = await translate(web(`x-routes: [${routes}]`));
  const labels = Object.entries(service("web").Labels ?? {}).map((entry) => entry.join("="));
  expect(labels.filter((label) => label.includes("check"))).toEqual([
    "waggle.unchecked-routes=a.test/ b.test/api",
  ]);
});

test("each route becomes labels", async () => {
  const api =
    "{ host: Bücher.example, path: /api/, port: '4000', protocol: h2c, max_body: 1k, hold: 1m30s, check: /up, tls: false }";
  expect(await labelsOf(`x-routes: [${api}, { host: www.example, redirect: example }]`)).toEqual([
    ...["1.host=xn--bcher-kva.example", "1.path=/api", "1.port=4000", "1.protocol=h2c"],
    ...[
      "1.max-body=1024",
      "1.hold=90s",
      "1.check=/up",
      "1.tls=false",
      "2.host=www.example",
      "2.redirect=example",
    ],
  ]);
});

test.each([
  "expose: [3000, 53/udp], x-routes: shop.example",
  "ports: ['80:3000'], x-routes: [shop.example]",
  "expose: [1, 2], environment: [PORT=3000], x-routes: { host: shop.example }",
])("the port is clear in %s", async (keys) => {
  expect(await labelsOf(keys)).toEqual(["1.host=shop.example", "1.port=3000"]);
});

test("secrets of routes are in the stack, but not in its tasks", async () => {
  const text = web(
    "x-routes: { host: a, port: 1, password: users, certificate: crt, key: key }",
    "secrets: { users: { file: users }, crt: { external: true }, key: { external: true, name: other } }",
  );
  const { stack, service, container } = await translate(text, { users: "ann:hash" });
  expect(stack.Secrets).toMatchObject([{ Name: "shop_users", Data: btoa("ann:hash") }]);
  expect(service("web").Labels).toMatchObject({
    "waggle.route.1.password": "shop_users",
    "waggle.route.1.certificate": "crt",
    "waggle.route.1.key": "other",
  });
  expect(container("web").Secrets ?? []).toEqual([]);
});

test("a secret that only a label names is in the stack too", async () => {
  const text = web(
    "deploy: { labels: [waggle.route.password=shop_users] }",
    "secrets: { users: { file: users } }",
  );
  expect((await translate(text, { users: "ann:hash" })).stack.Secrets).toMatchObject([
    { Name: "shop_users" },
  ]);
});

test("mistakes are refused together, each with its line", async () => {
  const text = `services:
  web:
    image: nginx
    x-routes:
      - host: https://shop.example
        prot: 80
        domain: a
      - shop.example
      - { host: a, port: 80, password: "ann:s3cret", key: }
      - { redirect: b, port: 80 }
      - [a]
`;
  const error = await translate(text).catch((thrown: unknown) => thrown);
  expect((error as Error).message.replaceAll("services.web.x-routes", "").split("\n")).toEqual([
    expect.stringMatching(/^5.* \.host: write a host name such as/),
    expect.stringMatching(/^6.* \.prot: a route has no such key. Write `port`/),
    expect.stringMatching(/^7.* \.domain: .* Write `host`/),
    expect.stringMatching(/^8.*: add `port`/),
    expect.stringMatching(/^9.* \.password: write the name of a secret(?!.*s3cret)/),
    expect.stringMatching(/^9.* \.key: write the name of a secret/),
    expect.stringMatching(/^10.*: add `host`/),
    expect.stringMatching(/^10.* \.port: remove it/),
    expect.stringMatching(/^11.*: write a host name, or a mapping/),
  ]);
});

test("a wildcard needs an own certificate, or no TLS", async () => {
  const { service } = await translate(
    web('x-routes: { host: "*.Bücher.de", port: 1, tls: false }'),
  );
  expect(service("web").Labels).toMatchObject({ "waggle.route.1.host": "*.xn--bcher-kva.de" });
  await expect(translate(web('x-routes: { host: "*.a.de", port: 1 }'))).rejects.toThrow(
    "a wildcard gets no automatic certificate",
  );
});

test("routes under a similar key are refused", async () => {
  await expect(translate(web("x-route: a, deploy: { x-routes: a }"))).rejects.toThrow(
    /write `x-routes`.*move it out of `deploy`/s,
  );
});

test("lists and mappings of the proxy's options become texts", async () => {
  const headers = '{ X-Frame-Options: DENY, Server: "", Age: 0, Link: "<a>,\\n  <b>\\n" }';
  const route = `{ host: a, port: 1, path: /api, sticky: cookie, strip_prefix: true, compress: true, allow: [10.0.0.0/8, "::1, 10.1.1.1"], response_headers: ${headers} }`;
  expect((await labelsOf(`x-routes: ${route}`)).slice(3)).toEqual([
    "1.sticky=cookie",
    "1.strip-prefix=true",
    "1.compress=true",
    "1.allow=10.0.0.0/8,::1,10.1.1.1",
    "1.response-headers=X-Frame-Options: DENY\nServer: \nAge: 0\nLink: <a>, <b>",
  ]);
});

test.each([
  ["allow: []", "allow: write a list of IP addresses"],
  ['allow: "${UNSET:-}"', "allow: write a list of IP addresses"],
  ["allow: [10.0.0.1, null]", "allow: write a list of IP addresses"],
  ["allow: 10.0.0.0/40", "allow: write a list of IP addresses"],
  ["whitelist: 10.0.0.1", "Write `allow`"],
  ["response_headers: [a]", "response_headers: write a mapping"],
  ['response_headers: { "A: b": c }', "response_headers: write a mapping"],
  ["path: /api, strip_prefix: /ap", "a start of the route's path /api"],
  ["sticky: ip", "sticky: write `cookie`, or `address`"],
  ["redirect: b, compress: true", "compress: remove it"],
])("a route with %s is refused", async (keys, message) => {
  await expect(translate(web(`expose: [1], x-routes: { host: a, ${keys} }`))).rejects.toThrow(
    message,
  );
});

test("an override that repeats a route gets advice that works", async () => {
  const base = web("x-routes: [{ host: a, port: 80 }]");
  const override = (tag: string) => ({
    "compose.override.yaml": `services: { web: { x-routes: ${tag} [{ host: A, port: 81 }] } }`,
  });
  await expect(translate(base, override(""))).rejects.toThrow(
    /compose.override.yaml:1: .* a\/ is already in \S*2, .* write `x-routes: !override` here/,
  );
  const { service } = await translate(base, override("!override"));
  expect(service("web").Labels).toMatchObject({ "waggle.route.1.port": "81" });
  await expect(translate(web("expose: [80], x-routes: [a, a]"))).rejects.toThrow(
    "already in line 2. Remove one of them",
  );
});

test("labels of Traefik make no route, but a notice that names the command", async () => {
  const labels = "labels: ['traefik.http.routers.a.rule=Host(`a`)']";
  expect(await labelsOf(labels)).toEqual([]);
  expect((await translate(web(labels))).notices.join()).toContain("swarm-node route from-traefik");
  expect((await translate(web(`${labels}, x-routes: { host: a, port: 1 }`))).notices).toEqual([]);
});
