// Follows the advice of notices and refusals. The result must translate without any.
import { expect, test } from "vitest";
import { translate, web } from "./support.ts";

const FILES = {
  file: "a",
  "site/a": "",
  "data/a": "",
  "app.db": "",
  "big.db": "x".repeat(1_024_000),
  "big.key": "x".repeat(512_000),
  ".erlang.cookie": ["a", 0o600],
} as const;

const filesOf = (text: string) =>
  Object.fromEntries(
    Object.entries(FILES).filter(([path]) => text.includes(`./${path.split("/")[0]}`)),
  );

function messagesOf(text: string): Promise<string> {
  return translate(text, filesOf(text)).then(
    ({ notices }) => notices.join("\n"),
    (error: unknown) => (error as Error).message,
  );
}

const PROCESS = "image: process, command: a";

test.each(["./file", "./site", "./data", "./app.db", "./.erlang.cookie"])(
  "the choice that the notice of %s names works as typed",
  async (path) => {
    const text = web(`volumes: ["${path}:/a"]`);
    const [choice] = /x-folders: \{.*\}/.exec(await messagesOf(text))!;
    expect(await messagesOf(text + choice)).toBe("");
  },
);

test("the choices for several paths go under one key", async () => {
  const text = web('volumes: ["./file:/a", "./site:/b", "./data:/c"]');
  const hints = (await messagesOf(text)).matchAll(/`([^`]+)` under the top-level key `x-folders`/g);
  const entries = [...hints].map(([, entry]) => `\n  ${entry}`);
  expect(entries).toHaveLength(3);
  expect(await messagesOf(`${text}x-folders:${entries.join("")}`)).toBe("");
});

const COOKIE = 'image: a, volumes: ["./.erlang.cookie:/a", "./site:/b"]';

test.each([
  `services: { mq1: { ${COOKIE} }, mq2: { ${COOKIE} } }`,
  `services: { main: { ${COOKIE}, x-cluster: a }, spare: { ${COOKIE}, x-cluster: a } }`,
  web(
    'scale: 3, volumes: ["./file:/a", "own:/b"]',
    'volumes: { own: { name: "a{{.Task.Slot}}" } }',
  ),
  web(`${PROCESS}, volumes: ["./file:/a", "./site:/b"]`),
  web('deploy: { mode: global }, volumes: ["./file:/a"]'),
  web('volumes: ["./big.db:/a"]'),
])("no choice is advised that a plan would refuse or warn of: %s", async (text) => {
  const { notices } = await translate(text, filesOf(text));
  expect(notices).not.toEqual([]);
  expect(notices.join()).not.toContain("x-folders");
});

test("a cookie is a secret with any mode", async () => {
  const { stack } = await translate(web('volumes: ["./.erlang.cookie:/a"]'), {
    ".erlang.cookie": "a",
  });
  expect(stack).toMatchObject({ Secrets: [{}], Configs: [] });
});

// prettier-ignore
test.each([
  [`${PROCESS}, ports: ["127.0.0.1:81:80"]`, "listen on 127.0.0.1", `${PROCESS}, network_mode: host`],
  [`${PROCESS}, ports: [{ target: 80, mode: host }]`, "mode `ingress`", `${PROCESS}, ports: [{ target: 80, mode: ingress }]`],
  [`${PROCESS}, volumes: ["./data:/a"]`, "absolute path", `${PROCESS}, volumes: ["/data:/a"]`],
  [`${PROCESS}, volumes: ["./file:/a"]`, "absolute path", `${PROCESS}, volumes: ["/file:/a"]`],
  [`${PROCESS}, volumes: [/a]`, "absolute path", `${PROCESS}, volumes: ["/a:/a"]`],
  [`${PROCESS}, tmpfs: ["/a:exec"]`, "Remove the other options", `${PROCESS}, tmpfs: [/a]`],
  [`${PROCESS}, tty: true`, "use a container image", "tty: true"],
  ["image: process", "Add `command`", PROCESS],
  ['volumes: ["./big.key:/a:ro"]', "mount its absolute path", 'volumes: ["/big.key:/a:ro"]'],
  ['volumes: ["./big.db:/a/big.db:ro"]', "Mount the folder", 'volumes: [".:/a:ro"]'],
  ['volumes: ["./missing:/a:ro"]', "until you create it", 'volumes: ["./site:/a:ro"]'],
  ['tmpfs: ["/a:huge"]', "Use ro, size", 'tmpfs: ["/a:ro,size=9,mode=7,uid=1,gid=1,nr_inodes=9,exec,suid,dev,noatime"]'],
  ["annotations: { a: b }", "use `labels`", "labels: { a: b }"],
  ["cgroup: host", "/sys/fs/cgroup", 'volumes: ["/sys/fs/cgroup:/sys/fs/cgroup"]'],
  ['device_cgroup_rules: ["c 1:3 r"]', "use `devices`", "devices: [/dev/null]"],
  ["devices: [a.com/gpu=all]", "/dev/dri", "devices: [/dev/dri]"],
  ["domainname: a.test", "in `hostname`", "hostname: web.a.test"],
  ["gpus: all", "generic_resources", "deploy: { resources: { reservations: { generic_resources: [{ discrete_resource_spec: { kind: gpu, value: 1 } }] } } }"],
  ["ipc: host", "`shm_size`", "shm_size: 1g"],
  ["oom_kill_disable: true", "`oom_score_adj`", "oom_score_adj: -1000"],
  ["post_start: [{ command: a }]", "`pre_start`", "pre_start: [{ command: a }]"],
  ["use_api_socket: true", "/var/run/docker.sock", 'volumes: ["/var/run/docker.sock:/var/run/docker.sock"]'],
  ["uts: host", 'hostname: "{{.Node.Hostname}}"', 'hostname: "{{.Node.Hostname}}"'],
  ['pid: "container:a"', "Use `host`", "pid: host"],
  ['network_mode: "container:a"', "use `networks`", "networks: [default]"],
  ["security_opt: [apparmor=a]", "apparmor=unconfined", "security_opt: [apparmor=unconfined]"],
  ['restart: "on-failure:a"', "on-failure:3", 'restart: "on-failure:3"'],
  ["deploy: { mode: global, replicas: 2 }", "Remove `replicas`", "deploy: { mode: global }"],
  ["deploy: { endpoint_mode: dnsrr }, ports: [80]", "`mode: host`", "deploy: { endpoint_mode: dnsrr }, ports: [{ target: 80, mode: host }]"],
  ["deploy: { x-cluster: a }", "Move it out", "x-cluster: a"],
  ["deploy: { x-accept-risks: all }", "Move it out", "x-accept-risks: all"],
  ["x-accept-risks: true", "write `all`", "x-accept-risks: [no-standby, quorum]"],
  ["x-cluster: [a]", "or `false`", "x-cluster: false"],
  ['deploy: { x-schedule: "@daily" }', "Move it out", 'x-schedule: "@daily"'],
  ['x-schedules: "@daily"', "Write `x-schedule`", 'x-schedule: "@daily"'],
  ["x-schedule: often", '"0 3 * * *"', 'x-schedule: "0 3 * * *"'],
  ['x-schedule: { cron: "@daily", timezone: a }', "Europe/Berlin", 'x-schedule: { cron: "@daily", timezone: Europe/Berlin }'],
  ['x-schedule: { cron: "@daily", timeout: 0 }', "1h30m", 'x-schedule: { cron: "@daily", timeout: 1h30m }'],
  ["x-standby: null", "Write `5m`", "x-standby: 5m"],
  ["x-standy: 5m", "write `x-standby`", "x-standby: 5m"],
  ["x-standby: { keep: 1 }", "such as 7d", "x-standby: { keep: 7d }"],
  ["x-routes: a.test", "add `port`", "x-routes: { host: a.test, port: 80 }"],
])("%s: %s", async (before, advice, after) => {
  expect(await messagesOf(web(before))).toContain(advice);
  expect(await messagesOf(web(after))).toBe("");
});

const SECRET = "secrets: { s: { file: ./file } }";
const PATHS = 'volumes: ["./data:/a", "./site:/b"]';
const MACVLAN = "networks: { lan: { driver: macvlan } }";
const BINDING =
  "networks: { default: { driver_opts: { com.docker.network.bridge.host_binding_ipv4: 127.0.0.1 } } }";
const route = (keys: string): string => web(`x-routes: { port: 80, ${keys} }`, SECRET);

// prettier-ignore
test.each([
  ['such as "1000"', web("secrets: [{ source: s, uid: me }]", SECRET), web('secrets: [{ source: s, uid: "1000" }]', SECRET)],
  ["another path with `:ro`", web('scale: 3, x-cluster: a, volumes: ["./file:/a"]'), web('scale: 3, x-cluster: a, volumes: ["./file:/b:ro"]')],
  ["Remove it, and write the address", web("", BINDING), web("ports: [{ target: 80, host_ip: 127.0.0.1, mode: host }]")],
  ["opens all ports", web("networks: [lan]", MACVLAN), web("network_mode: host", MACVLAN)],
  ["an entry of `x-folders`", web(PATHS, "x-standby: 5m"), web(PATHS, "x-folders: { ./data: { x-standby: 5m }, ./site: files }")],
  ["x-folders: { ./data: volume, ./site: files }", web(PATHS, "x-folders: { ./data: volume }\nx-folders: { ./site: files }"), web(PATHS, "x-folders: { ./data: volume, ./site: files }")],
  ['"*.example.com"', route("host: a/b"), route('host: "*.example.com", certificate: s, key: s')],
  ["or both `certificate` and `key`", route("host: a.test, tls: false, certificate: s, key: s"), route("host: a.test, tls: false")],
])("the advice %s can be followed", async (advice, before, after) => {
  expect(await messagesOf(before)).toContain(advice);
  expect(await messagesOf(after)).toBe("");
});

test("a private file belongs to the user that its notice asks for", async () => {
  const mount = 'volumes: ["./.erlang.cookie:/a:ro"]';
  expect(await messagesOf(web(mount))).toContain("its number in quotes");
  expect(await messagesOf(web(`${mount}, user: "999"`))).toMatch(/belongs to user 999\.$/);
});
