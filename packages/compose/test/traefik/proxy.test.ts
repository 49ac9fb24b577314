import { describe, expect, test } from "vitest";
import { app, convert, NOBODY, proxy } from "./support.ts";

const OFFICE = ["192.0.2.0/24"];
const web = app(
  "routers.a.rule=Host(`a.test`)",
  `middlewares.office.ipallowlist.sourcerange=${OFFICE.join()}`,
);
const ports = ["80:80"];
const SOCKET = "/var/run/docker.sock:/var/run/docker.sock";

const OPEN = ["--providers.docker", "--entrypoints.web.address=:80"];
const GUARD = "--entrypoints.web.http.middlewares=office@docker";
const VARIABLES = [
  "TRAEFIK_PROVIDERS_DOCKER=true",
  "TRAEFIK_ENTRYPOINTS_WEB_ADDRESS=:80",
  "TRAEFIK_ENTRYPOINTS_WEB_HTTP_MIDDLEWARES=office@docker",
];
const YAML = `providers: { docker: {} }
entryPoints: { web: { address: ":80", http: { middlewares: [office@docker] } } }`;
const files = {
  "conf/traefik.yml": YAML,
  "conf/start.sh": "exec traefik",
  "static.toml": `[providers.docker]
[entryPoints.web]
address = ":80"
http.middlewares = ["office@docker"]`,
  "proxy.env": VARIABLES.join("\n"),
};
const configs = {
  inline: { content: YAML },
  variable: { environment: "STATIC" },
  elsewhere: { external: true },
};

function built(dockerfile: string, keys: object = {}): object {
  return { build: { context: ".", dockerfile_inline: dockerfile }, ...keys };
}

function translate(edge: object, others: object = {}): ReturnType<typeof convert> {
  const services = { edge: { ports, ...edge }, web, ...others };
  return convert({ services, configs, volumes: { data: {} } }, { files, env: { STATIC: YAML } });
}

describe("an allow list of the entry point", () => {
  const image = "traefik:v3";
  const at = (source: string, target: string): object => ({ configs: [{ source, target }] });

  test.each([
    built('FROM scratch\nCOPY traefik conf/traefik.yml /\nENTRYPOINT ["/traefik"]', { image: "a" }),
    built("FROM traefik:v3\nCOPY conf /etc/traefik", { command: OPEN }),
    built("FROM traefik AS a\nCOPY static.toml /etc/traefik/traefik.toml\nFROM a\nRUN touch /b"),
    built("ARG A=traefik\nFROM $$A\nWORKDIR /etc/traefik\nCOPY conf/traefik.yml ."),
    built(`FROM traefik\nCMD ${JSON.stringify([...OPEN, GUARD])}`),
    built(`FROM traefik\nENV ${VARIABLES.join(" \\\n ")}`),
    { image: "mirror.test/edge", volumes: ["./conf:/etc/traefik"] },
    { image: "mirror.test/edge", env_file: "proxy.env" },
    { image: "mirror.test/edge", entrypoint: ["/bin/traefik", GUARD], command: OPEN },
    { image, command: ["sh", "-c", `mkdir /a && exec traefik ${OPEN.join(" \\\n")} '${GUARD}'`] },
    { image, command: [...OPEN, GUARD, GUARD.replace(/=.*/, "=office@docker")] },
    { image, command: ["--configFile", "/a.toml", ...OPEN], volumes: ["./static.toml:/a.toml"] },
    { image, command: OPEN, working_dir: "/a", volumes: ["./conf:/a"] },
    { image, command: OPEN, volumes: ["./conf:/root/.config"] },
    { image, command: OPEN, ...at("inline", "/traefik.yaml") },
    { image, command: OPEN, ...at("variable", "/etc/traefik/traefik.yml") },
  ])("is read from %j", async (edge) => {
    const { routes, todos, merged } = await translate(edge);
    expect(routes).toMatchObject([{ allow: OFFICE, tls: false }]);
    expect(todos).toEqual([]);
    expect(Object.keys(merged.model.services)).toEqual(["web"]);
  });

  test.each([
    built("FROM traefik\nRUN sed -i s/a/b/ /etc/traefik/traefik.yml", { command: OPEN }),
    built("FROM traefik\nCOPY --from=other /a /etc/traefik", { command: OPEN }),
    built("FROM traefik\nCOPY conf/*.yml /etc/traefik/", { command: OPEN }),
    built("FROM traefik\nCOPY conf/start.sh /entrypoint.sh", { command: OPEN }),
    { build: "https://git.test/edge.git", command: OPEN },
    { image: "mirror.test/edge" },
    { image: "mirror.test/traefik" },
    { image: "mirror.test/edge-traefik", ports: [], volumes: [SOCKET] },
    { image: "mirror.test/edge", ports: ["8443:443"], volumes: [SOCKET] },
    { image: "mirror.test/edge", volumes: [SOCKET], profiles: ["production"] },
    { image, command: OPEN, profiles: ["production"] },
    { image, command: OPEN, entrypoint: "/start.sh", volumes: ["./conf/start.sh:/start.sh"] },
    { image, command: ["sh", "-c", `envsubst </a >/traefik.yml; traefik ${OPEN.join(" ")}`] },
    { image, command: ["sh", "-c", `traefik ${OPEN.join(" ")} $$MORE`] },
    { image, command: [...OPEN, "${MORE}"] },
    { image, command: [...OPEN, "--entrypoints.web.http.middlewares=${GUARD}"] },
    { image, command: [...OPEN, "--providers.http.endpoint=http://rules"] },
    { image, command: [...OPEN, "--entrypoints.web.http.midlewares=office@docker"] },
    { image, command: ["--log.level=INFO"], env_file: "proxy.env" },
    { image, command: OPEN, volumes: ["data:/etc/traefik"] },
    { image, command: OPEN, volumes: ["./absent:/etc/traefik"] },
    { image, command: OPEN, volumes_from: ["container:other"] },
    { image, command: OPEN, ...at("elsewhere", "/traefik.yml") },
  ])("may be hidden in %j", async (edge) => {
    const { routes, todos } = await translate(edge);
    expect(routes).toMatchObject([{ allow: NOBODY }]);
    expect(todos).not.toEqual([]);
  });

  test.each([
    built("FROM traefik\nRUN apk add curl\nCOPY conf/start.sh /bin/", { command: OPEN }),
    { image: "mirror.test/edge", command: OPEN },
    { image, command: OPEN, env_file: "proxy.env" },
    { image, command: [...OPEN, "--certificatesresolvers.a.acme.email=${EMAIL}"] },
    { image, command: OPEN, volumes: ["data:/etc/traefik/acme"] },
  ])("is not in %j", async (edge) => {
    const helpers = {
      "traefik-socket": { image: "socket-proxy", volumes: [SOCKET] },
      whoami: { image: "traefik/whoami", env_file: "proxy.env" },
      builder: built("FROM traefik AS a\nFROM alpine"),
    };
    const { routes, todos } = await translate(edge, helpers);
    expect(routes).toEqual([{ service: "web", host: "a.test", port: 80, tls: false }]);
    expect(todos).toEqual([]);
  });
});

test("a repeated flag adds to its list", async () => {
  const zip = app("middlewares.zip.compress=true");
  const command = [...OPEN, GUARD, "--entrypoints.web.http.middlewares=zip@docker"];
  const { routes } = await translate({ image: "traefik", command }, { zip });
  expect(routes).toMatchObject([{ allow: OFFICE, compress: true }]);
});

test("of two files with the same middleware, the first counts", async () => {
  const fileWith = (range: string): string =>
    `http: { middlewares: { m: { ipAllowList: { sourceRange: [${range}] } } } }`;
  const flags = ["--providers.file.directory=/d", "--entrypoints.web.http.middlewares=m@file"];
  const { routes } = await convert(
    { services: { traefik: proxy(flags, { volumes: ["./d:/d"] }), web } },
    { files: { "d/a.yml": fileWith("10.0.0.0/8"), "d/b.yml": fileWith("0.0.0.0/0") } },
  );
  expect(routes).toMatchObject([{ allow: ["10.0.0.0/8"] }]);
});

test.each([
  [{ deploy: { labels: ["traefik.http.routers.a.rule=Host(`a.test`)"] } }, "does not read"],
  [{ labels: ["traefik.frontend.rule=Host:a.test"] }, "Traefik routes nothing by it"],
])("labels that this Traefik does not read give no route: %j", async (keys, text) => {
  const services = { traefik: proxy(), web: { image: "app", expose: [80], ...keys } };
  const { routes, todos } = await convert({ services });
  expect(routes).toEqual([]);
  expect(todos.join()).toContain(text);
});

describe("Traefik 1", () => {
  const labels = ["traefik.frontend.rule=Host:a.test", "traefik.port=80"];

  test.each([
    ["Name:http Address::80", [{ tls: false }]],
    ["Name:http Address::80 Auth.Basic.Users:a:b", [{ allow: NOBODY }]],
    ["Name:http Address:10.0.0.1:80", []],
  ])("has the entry point %s", async (flag, expected) => {
    const command = ["--docker", `--entrypoints=${flag}`, "--entrypoints=Name:b Address::81"];
    const services = { traefik: proxy([], { command }), web: { image: "app", labels } };
    expect((await convert({ services })).routes).toMatchObject(expected);
  });

  test("gives the labels without a segment to each segment", async () => {
    const own = ["traefik.b.frontend.rule=Host:b.test", "traefik.port=80", "traefik.enable=true"];
    const guard = "traefik.frontend.whiteList.sourceRange=10.0.0.0/8";
    const { routes } = await convert({
      services: { web: { image: "a", labels: [...own, guard] } },
    });
    expect(routes).toMatchObject([{ host: "b.test", port: 80, allow: ["10.0.0.0/8"] }]);
  });
});
