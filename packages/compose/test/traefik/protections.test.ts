import { expect, test } from "vitest";
import { translateProject } from "../../src/stack/index.ts";
import { app, convert, NOBODY, proxy } from "./support.ts";

const HOST = "routers.a.rule=Host(`a.test`)";
const GUARDED = [HOST, "routers.a.tls=true", "routers.a.middlewares=m"];
const OFFICE = "middlewares.m.ipallowlist.sourcerange=10.0.0.0/8";
const FORWARD = "middlewares.m.forwardauth.address=http://auth/?token=s3cret";
const HASH = `$2y$05$${"s3cret".padEnd(53, "x")}`;

test.each([
  [FORWARD],
  ["middlewares.m.digestauth.users=ann:realm:s3cret"],
  ["middlewares.m.plugin.geoblock.countries=CH"],
  ["middlewares.m.addprefix.prefix=/public"],
  ["middlewares.m.headers.customrequestheaders.X-User="],
  ["middlewares.m.headers.allowedhosts=b.test"],
  ["middlewares.m.chain.middlewares=m,m"],
  ["middlewares.m.chain.middlewares=sso@file"],
  ["middlewares.m.redirectregex.regex=/admin", "middlewares.m.redirectregex.replacement=/"],
  [OFFICE, "middlewares.m.ipallowlist.ipstrategy.depth=2"],
  [OFFICE, "routers.a.middlewares=m,n", "middlewares.n.ipallowlist.sourcerange=10.1.0.0/16"],
  ["middlewares.m.basicauth.users=ann:s3cret", "middlewares.m.basicauth.headerfield=X-User"],
  ["routers.a.middlewares=", "routers.a.tls.options=mtls@file"],
  ["routers.a.middlewares=", "routers.a.entrypoints=vpn"],
  ["routers.a.middlewares=", "routers.a.parentrefs=login"],
])("%s %s closes the route", async (...labels) => {
  const { routes, todos, text, merged } = await convert({
    services: { web: app(...GUARDED, ...labels) },
  });
  expect(routes).toMatchObject([{ host: "a.test", allow: NOBODY }]);
  expect(todos.join()).toContain("The route a.test/ refuses all requests");
  expect(text).toContain("# CLOSED");
  expect(text).not.toContain("s3cret");
  if (merged.model.secrets === undefined) await translateProject(merged);
});

const FILE = ["--providers.file.filename=/d.yml"];
const mounted = (name: string): object => ({ volumes: [`./${name}:/${name}`] });

test.each([
  [proxy(["--entrypoints.websecure.http.middlewares=sso@file"]), {}],
  [
    proxy(FILE, mounted("d.yml")),
    { "d.yml": "tls: { options: { default: { clientAuth: { caFiles: [a] } } } }" },
  ],
  [
    proxy(FILE, mounted("d.yml")),
    {
      "d.yml":
        "http: { routers: { b: { rule: Host(`a.test`) && Method(`PUT`), tls: {}, service: noop@internal } } }",
    },
  ],
  [proxy(FILE), {}],
  [
    proxy([], mounted("traefik.toml")),
    { "traefik.toml": '[entryPoints.a.http]\nmiddlewares = ["a"]' },
  ],
  [proxy([], { command: [] }), {}],
])("a protection in the proxy closes the route: %j %j", async (traefik, files) => {
  const web = app(HOST, "routers.a.tls=true");
  const { routes } = await convert({ services: { traefik, web } }, { files });
  expect(routes).toMatchObject([{ allow: NOBODY }]);
});

test.each([
  [proxy([], { ports: ["127.0.0.1:80:80", "127.0.0.1:443:443"] }), app(HOST)],
  [proxy([], { ports: [] }), app(HOST)],
  [proxy(["--entrypoints.vpn.address=10.8.0.1:443"]), app(HOST, "routers.a.entrypoints=vpn")],
  [
    proxy(["--entrypoints.web.http.redirections.entrypoint.to=websecure"]),
    app(HOST, "routers.a.entrypoints=web"),
  ],
  [proxy(["--providers.docker.constraints=Label(`zone`,`public`)"]), app(HOST)],
  [
    proxy(["--providers.docker.exposedByDefault=false"]),
    { image: "a", labels: [`traefik.http.${HOST}`] },
  ],
  [proxy(), { image: "a", labels: [`traefik.http.${HOST}`, "traefik.enable=false"] }],
  [proxy(), app("routers.a.rule=Host(`a.test`) && ClientIP(`10.0.0.0/8`)")],
])("what not everybody could reach gets no route: %j %j", async (traefik, web) => {
  const { routes, todos } = await convert({ services: { traefik, web } });
  expect(routes).toEqual([]);
  expect(todos).not.toEqual([]);
});

test.each([
  ["PathPrefix(`/admin/`)", FORWARD, { "/": undefined, "/admin": NOBODY }],
  // Traefik also protects /admin.php, and a route cannot.
  ["PathPrefix(`/admin`)", FORWARD, { "/": NOBODY, "/admin": NOBODY }],
  ["PathRegexp(`[.]php`)", FORWARD, { "/": NOBODY }],
  ["Method(`POST`)", OFFICE, { "/": ["10.0.0.0/8"] }],
  ["Path(`/metrics`)", OFFICE, { "/": undefined, "/metrics": ["10.0.0.0/8"] }],
  ["PathPrefix(`/admin`)", OFFICE, { "/": NOBODY, "/admin": ["10.0.0.0/8"] }],
])("an open shorter route does not replace %s with %s", async (rule, middleware, expected) => {
  const inner = [`routers.b.rule=Host(\`a.test\`) && ${rule}`, "routers.b.middlewares=m"];
  const { routes, todos } = await convert({ services: { web: app(HOST, ...inner, middleware) } });
  expect(Object.fromEntries(routes.map(({ path = "/", allow }) => [path, allow]))).toEqual(
    expected,
  );
  expect(todos).not.toEqual([]);
});

test("an open prefix with a final slash is closed, as it would open one more path", async () => {
  const web = app(...GUARDED, OFFICE, "routers.b.rule=Host(`a.test`) && PathPrefix(`/public/`)");
  const { routes, todos } = await convert({ services: { web } });
  expect(routes.at(-1)).toMatchObject({ path: "/public", allow: NOBODY });
  expect(todos).toEqual([expect.stringContaining("also matches a.test/public, where")]);
});

test("a path that a rule excludes stays closed", async () => {
  const web = app("routers.a.rule=Host(`a.test`) && !PathPrefix(`/internal/`)");
  const { routes } = await convert({ services: { web } });
  expect(routes.map(({ path, allow }) => [path, allow])).toEqual([
    [undefined, undefined],
    ["/internal", NOBODY],
  ]);
});

test("a middleware with two definitions closes the route", async () => {
  const services = { other: app(OFFICE), web: app(...GUARDED, "middlewares.m.compress=true") };
  expect((await convert({ services })).routes).toMatchObject([{ allow: NOBODY }]);
});

test.each([
  ["users=${USERS}", { environment: "USERS" }, undefined],
  ["usersfile=/users", { file: expect.stringMatching(/\/users$/) as string }, undefined],
  [`users=ann:${HASH.replaceAll("$", "$$$$")}`, {}, "copy these users to m-users.htpasswd"],
  ["users=ann:$$apr1$$s3cret", {}, "run `htpasswd -nB NAME >>m-users.htpasswd`"],
])("the password of %s is a secret", async (option, secret, todo) => {
  const services = {
    traefik: proxy([], mounted("users")),
    web: app(...GUARDED, `middlewares.m.basicauth.${option}`),
  };
  const given = { env: { USERS: `ann:${HASH}` }, files: { users: `ann:${HASH}` } };
  const { routes, merged, todos, text } = await convert({ services }, given);
  expect(routes).toMatchObject([{ password: "m-users" }]);
  expect(merged.model.secrets).toMatchObject({ "m-users": secret });
  expect(text).not.toContain("s3cret");
  expect(todos).toEqual(todo === undefined ? [] : [expect.stringContaining(todo)]);
  const failure = await translateProject(merged).then(() => "", String);
  expect(failure.includes("m-users.htpasswd does not exist")).toBe(todo !== undefined);
});
