import { expect, test } from "vitest";
import { translate, web } from "./support.ts";

const STACK = { "com.docker.stack.namespace": "shop" };
const SECOND = 1e9;

test("a project gets the names and labels of docker stack deploy", async () => {
  const { stack, service, notices } = await translate(
    `services:
  api:
    build: .
    links: ["db:database"]
    labels: { a: b }
    secrets: [token, { source: old, target: /key, uid: "1", mode: 0400 }]
    deploy: { labels: { c: d } }
  db:
    image: postgres:17
    container_name: pg
    volumes: ["data:/data", "shared:/shared:ro"]
    networks: { default: { aliases: [sql] }, outer: }
networks: { outer: { external: true } }
volumes: { data: , shared: { external: true } }
secrets: { token: { environment: TOKEN }, old: { external: true } }`,
    { ".env": "TOKEN=hidden" },
  );
  expect(notices).toEqual([]);
  expect(stack).toMatchObject({
    Name: "shop",
    Networks: [{ Name: "shop_default", Driver: "overlay", Labels: STACK }],
    Secrets: [{ Name: "shop_token", Labels: STACK, Data: btoa("hidden") }],
  });
  expect(service("api").Labels).toEqual({
    ...STACK,
    c: "d",
    "waggle.inferred-order": "stop-first",
    "waggle.compose": "true",
    "waggle.may-complete": "true",
  });
  expect(service("api").TaskTemplate.ContainerSpec).toMatchObject({
    Image: "build shop_api",
    Labels: { ...STACK, a: "b" },
    Secrets: [
      {
        SecretID: "",
        SecretName: "shop_token",
        File: { Name: "token", UID: "0", GID: "0", Mode: 0o444 },
      },
      { SecretName: "old", File: { Name: "/key", UID: "1", Mode: 0o400 } },
    ],
  });
  const { Labels, TaskTemplate } = service("db");
  expect(Labels).toEqual({
    ...STACK,
    "com.docker.stack.image": "postgres:17",
    "waggle.compose": "true",
    "waggle.may-complete": "true",
    "waggle.pin-volumes": "true",
  });
  expect(TaskTemplate.Networks).toEqual([
    { Target: "shop_default", Aliases: ["sql", "db", "pg", "database"] },
    { Target: "outer", Aliases: ["db", "pg", "database"] },
  ]);
  expect(TaskTemplate.ContainerSpec.Mounts).toEqual([
    { Type: "volume", Source: "shop_data", Target: "/data", VolumeOptions: { Labels: STACK } },
    {
      Type: "volume",
      Source: "shared",
      Target: "/shared",
      ReadOnly: true,
      VolumeOptions: { Labels: { "waggle.external": "true" } },
    },
  ]);
});

test.each([
  ["entrypoint: [], command: a 'b c'", { Command: [""], Args: ["a", "b c"] }],
  ['environment: [B=1, A, C=, "${UNSET}"]', { Env: ["A", "B=1", "C="] }],
  [
    "cap_add: [net_admin, CHOWN], cap_drop: [all]",
    { CapabilityAdd: ["CAP_CHOWN", "CAP_NET_ADMIN"], CapabilityDrop: ["ALL"] },
  ],
  ['extra_hosts: ["a:host-gateway", "b=[::1]"]', { Hosts: ["host-gateway a", "::1 b"] }],
  [
    "ulimits: { nofile: 9, core: { soft: 0, hard: -1 } }",
    {
      Ulimits: [
        { Name: "core", Soft: 0, Hard: -1 },
        { Soft: 9, Hard: 9 },
      ],
    },
  ],
  [
    "healthcheck: { test: ls, interval: 1m5s }",
    { Healthcheck: { Test: ["CMD-SHELL", "ls"], Interval: 65 * SECOND } },
  ],
  [
    "healthcheck: { disable: true }, stop_grace_period: 0s",
    { Healthcheck: { Test: ["NONE"] }, StopGracePeriod: 0 },
  ],
  ["pid: host", { HostPID: true }],
  [
    'privileged: true, devices: ["/dev/sdb:/dev/a:r"]',
    {
      Privileged: true,
      Devices: [{ PathOnHost: "/dev/sdb", PathInContainer: "/dev/a", CgroupPermissions: "r" }],
    },
  ],
  [
    'shm_size: 1k, tmpfs: ["/a:noexec,size=2k,mode=770,exec,uid=5"]',
    {
      Mounts: [
        {
          Target: "/a",
          TmpfsOptions: { SizeBytes: 2048, Mode: 0o770, Options: [["exec"], ["uid", "5"]] },
        },
        { Type: "tmpfs", Target: "/dev/shm", TmpfsOptions: { SizeBytes: 1024 } },
      ],
    },
  ],
  [
    'security_opt: ["no-new-privileges:true", seccomp=unconfined, "label:type:a", "label:level:s0:c1"]',
    {
      Privileges: {
        NoNewPrivileges: true,
        Seccomp: { Mode: "unconfined" },
        SELinuxContext: { Type: "a", Level: "s0:c1" },
      },
    },
  ],
  [
    'volumes: ["/srv/a:/a:Z", "/srv/b:/b:ro,z"]',
    { Labels: { "waggle.relabel./a": "Z", "waggle.relabel./b": "z" } },
  ],
])("the container of %s", async (keys, expected) => {
  expect((await translate(web(keys))).container("web")).toMatchObject(expected);
});

test.each([
  ["", { RestartPolicy: { Condition: "any" } }],
  ["restart: no", { RestartPolicy: { Condition: "none" } }],
  ['restart: "on-failure:3"', { RestartPolicy: { Condition: "on-failure", MaxAttempts: 3 } }],
  [
    "restart: no, deploy: { restart_policy: { condition: any, delay: 2s } }",
    { RestartPolicy: { Condition: "any", Delay: 2 * SECOND } },
  ],
  [
    "deploy: { restart_policy: { condition: unless-stopped } }",
    { RestartPolicy: { Condition: "any" } },
  ],
  [
    "cpus: 0.1, mem_limit: 8m, pids_limit: -1",
    { Resources: { Limits: { NanoCPUs: 1e8, MemoryBytes: 8 << 20, Pids: 0 } } },
  ],
  ["cpu_quota: 50000", { Resources: { Limits: { NanoCPUs: 5e8 } } }],
  [
    "platform: linux/arm64/v8",
    { Placement: { Platforms: [{ OS: "linux", Architecture: "arm64" }] } },
  ],
  ["network_mode: host", { Networks: [{ Target: "host" }] }],
])("the tasks of %s", async (keys, expected) => {
  expect((await translate(web(keys))).service("web").TaskTemplate).toMatchObject(expected);
});

test.each([
  ["8080:80", { PublishedPort: 8080, PublishMode: "ingress" }],
  ["80", { PublishedPort: 0, PublishMode: "ingress" }],
  ["7000-7002:80", { PublishedPort: 7000, PublishMode: "ingress" }],
  ["127.0.0.1:81:80", { PublishedPort: 81, PublishMode: "host", HostIP: "127.0.0.1" }],
  ["127.0.0.1::80", { PublishedPort: 0, PublishMode: "host", HostIP: "127.0.0.1" }],
  ["[::1]:81:80", { PublishedPort: 81, PublishMode: "host", HostIP: "::1" }],
  ["0.0.0.0:81:80", { PublishedPort: 81, PublishMode: "host", HostIP: "0.0.0.0" }],
])("the port %s opens no wider than written", async (port, expected) => {
  const { service } = await translate(web(`ports: ["${port}"]`));
  expect(service("web").EndpointSpec?.Ports).toEqual([
    { Protocol: "tcp", TargetPort: 80, ...expected },
  ]);
});

test.each([
  ['ports: ["80:80"], volumes: ["/srv:/srv:ro", /anonymous]', "start-first"],
  ['volumes: ["data:/data"]', "stop-first"],
  ['volumes: ["./data:/data"]', "stop-first"],
  ['volumes: ["/srv:/srv"]', "stop-first"],
  ['ports: ["127.0.0.1:80:80"]', "stop-first"],
  ["network_mode: host", "stop-first"],
  ["devices: [/dev/ttyUSB0]", "stop-first"],
  ["deploy: { update_config: { order: stop-first } }", "stop-first"],
])("with %s, updates are %s", async (keys, Order) => {
  const { service } = await translate(web(keys, "volumes: { data: }"));
  expect(service("web").UpdateConfig).toEqual({ Parallelism: 1, Order });
});

test.each([
  ["init: true", "stop-first", "stop-first", "stop-first"],
  ["expose: [9000]", "start-first", "start-first", undefined],
  ["scale: 2", "start-first", "start-first", "start-first"],
  ["deploy: { update_config: { order: start-first } }", "start-first", "start-first", undefined],
  [
    "expose: [80], deploy: { update_config: { order: stop-first } }",
    "stop-first",
    "stop-first",
    undefined,
  ],
  ["deploy: { rollback_config: { order: start-first } }", "stop-first", "start-first", undefined],
])("with %s, updates are %s and rollbacks %s", async (keys, ...expected) => {
  const { UpdateConfig, RollbackConfig, Labels } = (await translate(web(keys))).service("web");
  const inferred = Labels?.["waggle.inferred-order"];
  expect([UpdateConfig?.Order, RollbackConfig?.Order, inferred]).toEqual(expected);
});

test("a service that others depend on starts first, until its node knows better", async () => {
  const { service } = await translate(
    "services: { a: { image: a, depends_on: [b] }, b: { image: b } }",
  );
  expect(service("b").UpdateConfig?.Order).toBe("start-first");
  expect(service("b").Labels).toHaveProperty(["waggle.inferred-order"], "start-first");
});

test("a service that others wait for until it has completed is a job, and so are the steps before a service", async () => {
  const { stack, service, sources } = await translate(`services:
  migrate: { image: "app:latest" }
  optional: { image: a, profiles: [other] }
  web:
    build: .
    image: app
    entrypoint: serve
    environment: { A: a, B: a }
    healthcheck: { test: ls }
    depends_on:
      migrate: { condition: service_completed_successfully, restart: true }
      optional: { condition: service_healthy, required: false }
    pre_start:
      - { command: seed, environment: { B: b } }
      - { command: chown, image: busybox, user: root }`);
  expect(sources.map(({ kind }) => kind)).toEqual(["build", "image"]);
  expect(service("migrate")).toMatchObject({
    Mode: { ReplicatedJob: { TotalCompletions: 1 } },
    TaskTemplate: {
      RestartPolicy: { Condition: "none" },
      ContainerSpec: { Image: "build shop_migrate" },
    },
  });
  expect(service("migrate")).not.toHaveProperty("UpdateConfig");
  const { DependsOn, PreStart: [seed, chown] = [] } = stack.Services[1]!;
  expect(DependsOn).toEqual([
    { Service: "shop_migrate", Condition: "completed", Required: true, Restart: true },
  ]);
  expect(seed?.ContainerSpec).toMatchObject({
    Image: "build shop_migrate",
    Args: ["seed"],
    Env: ["A=a", "B=b"],
    Healthcheck: { Test: ["NONE"] },
  });
  expect(seed?.ContainerSpec).not.toHaveProperty("Command");
  expect(seed?.Networks).toEqual([{ Target: "shop_default" }]);
  expect(chown?.ContainerSpec).toMatchObject({ Image: "image shop_web", User: "root" });
});

test.each([
  ["{{ foo }}", '{{"{{"}} foo }}'],
  ["{{ .Values.Service.Name }} {{{", '{{"{{"}} .Values.Service.Name }} {{"{{"}}{'],
  ["{{.Task.Slot}}", "{{.Task.Slot}}"],
  ['{{if eq .Task.Slot "1"}}a{{end}}', '{{if eq .Task.Slot "1"}}a{{end}}'],
])("%s is a template only if it names a field of Docker Swarm", async (text, stored) => {
  const { container } = await translate(web(`environment: { A: '${text}' }, hostname: '${text}'`));
  expect(container("web")).toMatchObject({ Env: [`A=${stored}`], Hostname: stored });
});

test("a name that a service cannot have stays its name in the network", async () => {
  const { stack } = await translate(
    `services: { a.b: { image: a }, a-b: { image: a }, ${"c".repeat(63)}: { image: a } }`,
  );
  expect(stack.Services.map(({ Spec }) => Spec.Name)).toEqual([
    "shop_a-b",
    expect.stringMatching(/^shop_a-b-\w{6}$/),
    expect.stringMatching(/^shop_c{51}-\w{6}$/),
  ]);
  expect(stack.Services[1]?.Spec.TaskTemplate.Networks?.[0]?.Aliases).toEqual(["a.b"]);
});

test("keys without an effect get a notice with their line", async () => {
  const { notices } = await translate(
    web(
      "cpu_shares: 2, runtime: runc, ipc: private",
      "networks:\n  default:\n    driver_opts: { a: b }",
    ),
  );
  expect(notices).toEqual([
    "2: services.web.cpu_shares: has no effect: tasks have only limits of processors, memory and processes.",
    "5: networks.default.driver_opts.a: has no effect on an overlay network.",
  ]);
});

test.each([
  ["build: { sbom: true, provenance: false }", "build.sbom: has no effect"],
  ["build: { secrets: [{ source: s, mode: 0400 }] }", "build.secrets.mode: has no effect"],
  ['network_mode: "${UNSET}"', "network_mode: is empty, so the service is in no network"],
  ['environment: ["${UNSET}"]', "environment: an item without a name is left out"],
  ["image: process, command: a, expose: [80, 53/udp]", "expose: 53/udp has no effect"],
])("%s gets a notice", async (keys, text) => {
  const rest = "secrets: { s: { file: s } }";
  const { notices } = await translate(web(keys, rest));
  expect(notices).toEqual([expect.stringContaining(`2: services.web.${text}`)]);
});

test.each([
  [
    "volumes: [/a], pre_start: [{ command: a }]",
    "pre_start: a step cannot share the anonymous volume /a",
  ],
  [
    "volumes: [{ type: bind, source: /srv/a, target: /a, bind: { selinux: Z, recursive: disabled } }]",
    "volumes: `Z` has no effect with `recursive`",
  ],
  ["pre_start: [{ command: a, per_replica: true }]", "pre_start.per_replica: not supported"],
  ["domainname: a.test", "domainname: not supported"],
  ["cgroup_parent: small.slice", "cgroup_parent: not supported"],
  ["storage_opt: { size: 1G }", "storage_opt: not supported"],
  ["cpu_rt_runtime: 400000", "cpu_rt_runtime: not supported"],
  ["networks: { default: { gw_priority: 1 } }", "networks.default.gw_priority: not supported"],
  [
    "networks: { default: { interface_name: lan } }",
    "networks.default.interface_name: not supported",
  ],
  ['external_links: ["old_db:db"]', "external_links: the alias db would not resolve"],
])("%s is refused, because its absence changes the result", async (keys, text) => {
  await expect(translate(web(keys))).rejects.toThrow(`2: services.web.${text}`);
});

test.each([
  ["isolation: hyperv", "isolation: not supported"],
  ['additional_contexts: { a: "service:base" }', "additional_contexts.a: names a process"],
])("a build with %s is refused with its line", async (keys, text) => {
  await expect(
    translate(web(`build: { ${keys} }`, "  base: { image: process, build: ., command: a }")),
  ).rejects.toThrow(`2: services.web.build.${text}`);
});

test("a name of a project that a stack cannot have is refused", async () => {
  await expect(translate(web("", "name: shop-"))).rejects.toThrow(
    "3: name: shop- cannot be the name of a stack",
  );
});

test("two keys with one name are one network", async () => {
  const { stack } = await translate(
    web(
      "",
      "  db: { image: a, networks: [b] }\nnetworks: { default: { name: n }, b: { name: n } }",
    ),
  );
  expect(stack.Networks?.map(({ Name }) => Name)).toEqual(["n"]);
});

test("an image whose tag is a missing variable is refused", async () => {
  await expect(translate('services: { web: { image: "nginx:${TAG}" } }')).rejects.toThrow(
    '1: services.web.image: "nginx:" is not the name of an image',
  );
});

test("all refusals come together, each with its line and a way out", async () => {
  const refused = translate(`services:
  web:
    image: nginx
    ports: ["80:80", "90-99:90-99"]
    volumes_from: [db]
    secrets: [token]
  db:
    image: process
    command: db
    ports: ["80:80", "127.0.0.1:81:81", "90-99:90-99"]
    tty: true
    networks: { default: { ipv4_address: 10.0.0.2 } }
secrets:
  token: { file: missing }`);
  await expect(refused).rejects.toMatchObject({
    code: "unsupported",
    place: { line: 4 },
    message: [
      "4: services.web.ports: db publishes 80/tcp already. Choose another port.",
      "5: services.web.volumes_from: cannot share the volumes of an image. Mount named volumes in db.",
      "10: services.db.ports.host_ip: not supported for `image: process`. Use a container image, or replace `ports` by `network_mode: host` and let the program listen on 127.0.0.1.",
      "11: services.db.tty: not supported for `image: process`. Remove it, or use a container image.",
      "12: services.db.networks.default.ipv4_address: not supported. Instead, remove it, and use the service's name: each task gets a new address.",
      "14: secrets.token: DIR/missing does not exist. Create it, or correct the path.",
    ].join("\n"),
  });
});

test.each([
  ["command: seed", "true"],
  ["restart: always", undefined],
  ["deploy: { restart_policy: { delay: 1s } }", undefined],
  ["ports: [80]", undefined],
  ["expose: [80]", undefined],
  ["x-routes: [{ host: shop.test, port: 80 }]", undefined],
  ["}, b: { image: b, depends_on: { a: { condition: service_healthy } }", undefined],
])("whether a service with %s may complete", async (keys, label) => {
  const { service } = await translate(`services: { a: { image: a, ${keys} } }`);
  expect(service("a").Labels?.["waggle.may-complete"]).toBe(label);
});

test.each([
  ["never", "never"],
  ["if_not_present", "missing"],
  ["always", undefined],
])("what the nodes learn of pull_policy %s", async (policy, label) => {
  const { service } = await translate(`services: { a: { image: a, pull_policy: ${policy} } }`);
  expect(service("a").Labels?.["waggle.pull-policy"]).toBe(label);
});
