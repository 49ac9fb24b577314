import { expect, test } from "vitest";
import { translateProject } from "../../src/stack/index.ts";
import { app, convert, NOBODY, proxy } from "./support.ts";

const HOST = "routers.a.rule=Host(`a.test`)";
const A = { service: "web", host: "a.test", port: 80 };

test("a project deploys with the override alone, and keeps its variables", async () => {
  const { text, merged, routes, todos } = await convert(
    `services:
  edge:
    image: traefik:v3
    command: --providers.docker --providers.swarm --entrypoints.web.address=:80 --entrypoints.tls.address=:443
    ports: ["80:80", "443:443"]
    networks: [public]
    labels:
      traefik.http.middlewares.https.redirectscheme.scheme: https
      traefik.http.routers.board.rule: Host(\`board.test\`)
      traefik.http.routers.board.service: api@internal
  web:
    image: web
    depends_on: [edge, api]
    links: [edge, api]
    networks: [public]
    labels:
      - team=shop
      - traefik.http.routers.\${NAME}-web.rule=Host(\`\${DOMAIN:?}\`) || Host(\`www.$DOMAIN\`)
      - traefik.http.routers.\${NAME}-web.tls.certresolver=le
      - traefik.http.routers.\${NAME}-web.middlewares=www
      - traefik.http.routers.plain.rule=HostRegexp(\`.+\`)
      - traefik.http.routers.plain.entrypoints=web
      - traefik.http.routers.plain.middlewares=https@docker
      - traefik.http.middlewares.www.redirectregex.regex=^https://www\\.(.*)
      - traefik.http.middlewares.www.redirectregex.replacement=https://$\${1}
      - traefik.http.services.web.loadbalancer.server.port=\${PORT:-3000}
  api:
    image: api
    depends_on: [edge]
    networks: [public]
    deploy:
      labels:
        traefik.http.routers.api.rule: Host(\`\${DOMAIN}\`) && PathPrefix(\`/\${NAME}/\`)
        traefik.http.routers.api.priority: 100
        traefik.http.routers.api.tls: true
        traefik.http.routers.api.middlewares: all
        traefik.http.middlewares.all.chain.middlewares: strip,zip,price
        traefik.http.middlewares.strip.stripprefix.prefixes: /api
        traefik.http.middlewares.zip.compress: true
        traefik.http.middlewares.price.headers.customResponseHeaders.X-Price: $$5 for $NAME
        traefik.http.services.api.loadbalancer.server.port: 4000
        traefik.http.services.api.loadbalancer.sticky.cookie: true
networks:
  public: { external: true, name: edge }
`,
    { env: { DOMAIN: "api.test", NAME: "api" } },
  );
  expect(todos).toEqual([]);
  expect(text.slice(text.indexOf("\nservices:"))).toMatchInlineSnapshot(`
    "
    services:
      edge: !reset null
      web:
        labels:
          traefik.http.routers.api-web.rule: !reset null
          traefik.http.routers.api-web.tls.certresolver: !reset null
          traefik.http.routers.api-web.middlewares: !reset null
          traefik.http.routers.plain.rule: !reset null
          traefik.http.routers.plain.entrypoints: !reset null
          traefik.http.routers.plain.middlewares: !reset null
          traefik.http.middlewares.www.redirectregex.regex: !reset null
          traefik.http.middlewares.www.redirectregex.replacement: !reset null
          traefik.http.services.web.loadbalancer.server.port: !reset null
        depends_on:
          edge: !reset null
        links: !override
          - api
        x-routes:
          - host: \${DOMAIN}
            port: \${PORT:-3000}
          - host: www.$DOMAIN
            redirect: \${DOMAIN}
      api:
        deploy:
          labels: !reset null
        depends_on: !reset null
        x-routes:
          - host: \${DOMAIN}
            path: /\${NAME}
            port: 4000
            sticky: cookie
            compress: true
            response_headers:
              X-Price: $$5 for $NAME
            strip_prefix: true
    networks:
      public: !override {}
    "
  `);
  expect(routes.at(-1)).toMatchObject({ response_headers: { "X-Price": "$5 for api" } });
  expect(merged.model.services["web"]?.labels).toEqual({ team: "shop" });
  const { toSpec, sources, notices } = await translateProject(merged);
  const stack = toSpec(new Map(sources.map((source) => [source, source.name])));
  expect(stack.Services.map(({ Spec }) => Spec.Name)).toEqual(["shop_api", "shop_web"]);
  expect(stack.Networks).toMatchObject([{ Name: "shop_public" }]);
  expect(JSON.stringify([stack, notices])).not.toMatch(/traefik/i);
});

test.each([
  [[], [], false],
  [["routers.a.tls=true"], [], undefined],
  [["routers.a.entrypoints=web"], ["--entrypoints.websecure.http.tls"], false],
  [[], ["--entrypoints.websecure.http.tls.certresolver=le"], undefined],
  [
    [],
    [
      "--entrypoints.web.http.redirections.entrypoint.to=websecure",
      "--entrypoints.websecure.http.tls",
    ],
    undefined,
  ],
])("with the labels %j and the flags %j, tls is %s", async (labels, flags, tls) => {
  const services = { traefik: proxy(flags), web: app(HOST, ...labels) };
  expect(await convert({ services })).toMatchObject({ todos: [] });
  expect((await convert({ services })).routes).toEqual([{ ...A, tls }]);
});

test("mounted files of the proxy win over its flags, and define middlewares", async () => {
  const files = {
    "conf/traefik.yml": `providers: { docker: {}, file: { directory: /etc/traefik/more } }
entryPoints: { tls: { address: ":443", http: { tls: {}, middlewares: [office@file] } } }`,
    "conf/more/a.yml": `http:
  middlewares:
    office: { ipAllowList: { sourceRange: [10.0.0.0/8, "2001:db8::/32"] } }
    safe: { headers: { stsSeconds: 60, stsPreload: true, frameDeny: true } }`,
  };
  const traefik = proxy([], { volumes: ["./conf:/etc/traefik"] });
  const web = app(HOST, "routers.a.middlewares=safe@file");
  const { routes, todos } = await convert({ services: { traefik, web } }, { files });
  const headers = { "Strict-Transport-Security": "max-age=60; preload", "X-Frame-Options": "DENY" };
  expect(routes).toEqual([
    { ...A, allow: ["10.0.0.0/8", "2001:db8::/32"], response_headers: headers },
  ]);
  expect(todos).toEqual([]);
});

test("without the proxy, its network becomes the stack's own, and others stay", async () => {
  const labels = ["traefik.enable=true", "traefik.docker.network=front", `traefik.http.${HOST}`];
  const web = { image: "app", expose: [80], networks: ["a", "b"], labels };
  const networks = { a: { external: true, name: "front" }, b: { external: true } };
  const { merged, routes, notes } = await convert({ services: { web }, networks });
  expect(merged.model.networks).toMatchObject({ a: { name: "shop_a" }, b: { external: true } });
  expect(routes).toEqual([A]);
  expect(notes.join()).toContain("a protection in its own configuration");
});

test("the labels of Traefik 1 are translated", async () => {
  const labels = {
    "traefik.enable": "true",
    "traefik.port": "8080",
    "traefik.frontend.rule": "Host:b.test, a.${TLD};PathPrefixStrip:/api",
    "traefik.frontend.whiteList.sourceRange": "10.0.0.0/8",
    "traefik.frontend.headers.frameDeny": "true",
  };
  const services = { web: { image: "app", labels } };
  const { routes, text } = await convert({ services }, { env: { TLD: "test" } });
  const route = { ...A, path: "/api", port: 8080, strip_prefix: true, allow: ["10.0.0.0/8"] };
  expect(routes).toMatchObject([{ ...route, host: "b.test" }, route]);
  expect(routes[0]).toMatchObject({ response_headers: { "X-Frame-Options": "DENY" } });
  expect(text).toContain("host: a.${TLD}");
});

test.each([
  "traefik.tcp.routers.db.rule=HostSNI(`*`)",
  "traefik.http.routers.b.rule=PathPrefix(`/b`)",
  "traefik.http.routers.b.rule=Host(`b.test`) && Method(`GET`)",
  "traefik.http.routers.b.rule=Host(`*.b.test`)",
  "traefik.http.routers.b.rule=Host(b.test)",
  "traefik.http.services.a.loadbalancer.passhostheader=false",
  "traefik.http.middlewares.m.ratelimit.average=5",
  "traefik.http.middlewares.m.headers.accessControlAllowOriginList=*",
])("%s is named", async (label) => {
  const { labels } = app(HOST, ...(label.includes(".m.") ? ["routers.a.middlewares=m"] : [])) as {
    labels: string[];
  };
  const web = { image: "app", expose: [80], labels: [...labels, label] };
  const { todos, text, routes } = await convert({ services: { web } });
  const name = label.replace(/=.*/, ":");
  expect(todos[0]).toContain(name);
  expect(text).toContain(`# TO DO: compose.yaml:1: ${name}`);
  expect(routes.map(({ host }) => host)).not.toContain("b.test");
});

test.each([
  [{ web: { image: "app" } }, "no application in the project has labels"],
  [{ web: app(HOST, "routers.a.middlewares=${AUTH}") }, "needs ${AUTH}, which has no value"],
  [{ web: app("routers.a.rule=Host(`${HOST:-}`)") }, "needs ${HOST:-}, which has no value"],
  [{ web: { ...app(HOST), "x-routes": "b.test" } }, "has both x-routes and labels"],
  [{ web: app(HOST), one: proxy(), two: proxy() }, "both one and two run Traefik"],
])("refuses %j", async (services, message) => {
  await expect(convert({ services })).rejects.toThrow(message);
});

test.each([
  ["a missing folder", "./absent", true],
  ["a folder", "./conf", false],
  ["a file that is no configuration", "./users", false],
])("routes with %s mounted inside the configuration folder", async (_, source, isClosed) => {
  const files = { "conf/a.yml": "http: {}", users: "" };
  const volumes = ["./conf:/dynamic", `${source}:/dynamic/inner`];
  const traefik = proxy(["--providers.file.directory=/dynamic"], { volumes });
  const { routes, todos } = await convert({ services: { traefik, web: app(HOST) } }, { files });
  expect(routes.map(({ allow }) => allow)).toEqual([isClosed ? NOBODY : undefined]);
  expect(todos.join().includes("/dynamic/inner")).toBe(isClosed);
});
