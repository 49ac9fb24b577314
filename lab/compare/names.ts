import { waitUntil } from "@waggle/local-swarm/testing";
import {
  type Body,
  create,
  runInside,
  script,
  serviceWith,
  type Task,
  tasksIn,
} from "./objects.ts";
import type { Side } from "./side.ts";

const NAMES = [
  ...["db", "DB", "db.", "tasks.db", "db.front", "tasks.db.front", "store", "tasks.store"],
  ...["db-1", "db-1.front", "<short:db.1>", "db.1.<task:db.1>", "db.1.<task:db.1>.front"],
  ...["web", "tasks.web", "web.front", "asker", "hidden", "db.back", "absent"],
  "outside.example",
];

/** Through the C library, as a program would. */
const resolve = (name: string): string =>
  `ping -4 -c1 -W1 -w1 ${name} 2>&1 | sed -n 's/^PING [^ ]* (\\([^)]*\\)).*/\\1/p'`;
const lookUp = (name: string, type = "a"): string =>
  `nslookup -type=${type} ${name} | sed -n '3,$s/^Address: //p; s/.*name = //p; s/.*: \\([A-Z]*\\)$/\\1/p'`;
const fetch = (target: string): string => `timeout 20 wget -qO- http://${target}/name`;
const each = (list: readonly string[], toScript: (one: string) => string): Record<string, string> =>
  Object.fromEntries(list.map((one) => [one, toScript(one)]));

/**
 * Names and connections between tasks on two hosts. Virtual addresses are not called: Docker needs
 * IPVS for that.
 */
export async function names(side: Side): Promise<void> {
  for (const [at, Name] of ["front", "back"].entries()) {
    const IPAM = { Config: [{ Subnet: `10.3${at}.0.0/24` }] };
    await create(side, "network", { Name, Driver: "overlay", Attachable: true, IPAM });
  }
  const services: Record<string, Body> = {
    db: {
      "TaskTemplate.Placement.Constraints": ["node.hostname==h2"],
      "TaskTemplate.ContainerSpec.Hostname": "db-{{.Task.Slot}}",
      "TaskTemplate.Networks": [{ Target: "front", Aliases: ["store"] }, { Target: "back" }],
      "EndpointSpec.Ports": [{ TargetPort: 80, PublishedPort: 8081, PublishMode: "host" }],
    },
    web: {
      "EndpointSpec.Mode": "vip",
      "TaskTemplate.Placement.Constraints": ["node.hostname==h2"],
    },
    hidden: { "TaskTemplate.Networks": [{ Target: "back" }] },
    asker: {},
    searcher: {
      "TaskTemplate.ContainerSpec.DNSConfig.Search": ["example"],
      "TaskTemplate.ContainerSpec.DNSConfig.Options": ["ndots:2"],
    },
  };
  for (const [name, change] of Object.entries(services)) {
    const common = {
      "TaskTemplate.ContainerSpec.Args": script(`echo ${name} >/www/name; httpd -h /www`),
      "TaskTemplate.ContainerSpec.DNSConfig.Nameservers": ["<h1>"],
      "TaskTemplate.Networks": [{ Target: "front" }],
      "EndpointSpec.Mode": "dnsrr",
    };
    await create(side, "service", serviceWith(name, { ...common, ...change }));
  }
  const tasks = new Map<string, Task>();
  for (const name of Object.keys(services)) {
    tasks.set(name, (await tasksIn(side, name, "running")).get(`${name}.1`)!);
  }
  const ask = (from: string, scripts: Record<string, string>) =>
    runInside(side, tasks.get(from)!, scripts);
  for (const [from, ...targets] of [
    ["asker", "db", "tasks.web"],
    ["db", "asker", "hidden"],
  ] as const) {
    for (const to of targets) await reach(side, tasks.get(from)!, to);
  }
  side.note(
    "lookup",
    await ask(
      "asker",
      each(NAMES, (name) => lookUp(name)),
    ),
  );
  side.note(
    "local",
    await ask(
      "db",
      each(["db", "hidden", "db.back"], (name) => lookUp(name)),
    ),
  );
  side.note(
    "ipv6",
    await ask(
      "asker",
      each(["db", "web"], (name) => lookUp(name, "aaaa")),
    ),
  );
  const addresses = ["<db.1@front>", "<asker.1@front>", "<vip:web>"];
  side.note(
    "reverse",
    await ask(
      "asker",
      each(addresses, (one) => lookUp(one, "ptr")),
    ),
  );
  side.note("search", await ask("searcher", each(["db", "tasks.db", "outside"], resolve)));
  side.note("fetch", await ask("asker", each(["db", "<db.1@front>", "<h2>:8081"], fetch)));
  side.note(
    "isolated",
    await ask("asker", { back: "ping -c1 -W1 <db.1@back> >/dev/null; echo $?" }),
  );
  await attach(side, tasks.get("db")!);
  const inspected = await side.must<Body>("GET /networks/back");
  side.note(
    "members",
    Object.values(inspected["Containers"] ?? {})
      .map((one) => String((one as Body)["Name"]))
      .sort(),
  );
}

/**
 * A container of `docker run` joins a network on the manager, and a task on the worker finds it.
 */
async function attach(side: Side, task: Task): Promise<void> {
  const { Id } = await side.must<{ Id: string }>("POST /containers/create?name=guest", {
    Image: "<image:plain>",
    Cmd: script("echo guest >/www/name; httpd -h /www"),
    HostConfig: { NetworkMode: "front", Dns: ["<h1>"] },
    NetworkingConfig: { EndpointsConfig: { front: { Aliases: ["visitor"] } } },
  });
  await side.must(`POST /containers/${Id}/start`);
  await reach(side, task, "guest");
  side.note("guest", await runInside(side, task, each(["guest", "visitor", "guest.front"], fetch)));
}

/** Both swarms spread the news of a task after it runs. */
async function reach(side: Side, from: Task, to: string): Promise<void> {
  await waitUntil(`a connection to ${to}`, async () => {
    const { page } = await runInside(side, from, { page: `${fetch(to)} 2>/dev/null` });
    return page?.[0];
  });
}
