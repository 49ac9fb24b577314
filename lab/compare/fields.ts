import { mkdir } from "node:fs/promises";
import { waitUntil } from "@waggle/local-swarm/testing";
import { withoutEmpty } from "./facts.ts";
import { create, memberOf, merge, runInside, serviceWith, type Task, tasksIn } from "./objects.ts";
import { FILES, forVersion, NETWORKS, SERVICES, SINGLE } from "./samples.ts";
import type { Side } from "./side.ts";

/** What a task sees. */
const INSIDE = {
  variables: "env | sort",
  command: "tr '\\0' ' ' </proc/1/cmdline; echo",
  user: "id",
  folder: "pwd",
  hostname: "hostname; cat /etc/hostname",
  hosts: "grep -v ip6- /etc/hosts | sort",
  resolver: "grep -v '^#' /etc/resolv.conf | sort",
  files: "stat -c '%n %F %a %u:%g' /m/* /run/secrets /run/secrets/* 2>/dev/null",
  contents: "grep -s '' /m/key /m/plain /m/c /run/secrets/*",
  mounts: "awk '$2 ~ /^.(m.|run.|$)/ { print $2, substr($4, 1, 2) }' /proc/mounts | sort",
  rights: "grep -E '^(Cap|NoNewPrivs|Seccomp:)' /proc/self/status",
  limits: "ulimit -Sn; ulimit -Hn; cat /proc/1/oom_score_adj /proc/sys/net/core/somaxconn",
  mtu: "cat /sys/class/net/eth*/mtu | sort",
  martians: "cat /proc/sys/net/ipv4/conf/eth*/log_martians | grep -c 1",
  gateway: "ip route | grep -c default",
};

/**
 * Creates objects with all fields, and looks at them through the API, in the Engine, and from
 * inside.
 */
export async function fields(side: Side): Promise<void> {
  const all = [
    ...NETWORKS.map((body) => ["network", body] as const),
    ...FILES.flatMap((body) => [["secret", body] as const, ["config", body] as const]),
    ...SERVICES.map((body) => ["service", body] as const),
  ];
  const { Mountpoint } = await side.must<{ Mountpoint: string }>("POST /volumes/create", {
    Name: "parts",
  });
  await mkdir(`${Mountpoint}/part`);
  for (const [kind, body] of all) {
    const name = String(body["Name"]);
    await create(side, kind, forVersion(body, side.apiMinor), `${name}/create-${kind}`);
    if (kind === "service") continue;
    // Docker assigns the subnet after it has answered.
    if (kind === "network") await allocated(side, name);
    await side.ask(`${name}/${kind}`, `GET /${kind}s/${name}`);
  }
  for (const name of SERVICES.map((body) => String(body["Name"]))) {
    const isJob = name.endsWith("job");
    const [task] = (await tasksIn(side, name, isJob ? "complete" : "running")).values();
    await side.ask(`${name}/service`, `GET /services/${name}`);
    await side.ask(`${name}/defaults`, `GET /services/${name}?insertDefaults=true`);
    await side.ask(`${name}/task`, `GET /tasks/${task!.ID}`);
    await noteContainer(side, `${name}/container`, task!);
    if (!isJob) side.note(`${name}/inside`, await runInside(side, task!, INSIDE));
  }
  await side.ask("full/volume", "GET /volumes/data-1");
}

export async function allocated(side: Side, network: string): Promise<void> {
  await waitUntil(`the subnet of ${network}`, async () =>
    JSON.stringify(await side.must(`GET /networks/${network}`)).includes("vxlanid")
      ? true
      : undefined,
  );
}

interface Container {
  readonly HostConfig: { readonly SecurityOpt: readonly string[] | null };
  readonly Config: { readonly Env: readonly string[] | null };
  readonly Mounts: readonly { readonly Destination: string }[];
}

/** Inspects the container as a user does, at the socket of its node. */
async function noteContainer(side: Side, key: string, task: Task): Promise<void> {
  const line = `GET /containers/${task.Status.ContainerStatus!.ContainerID}/json`;
  const container = await side.must<Container>(
    line,
    undefined,
    memberOf(side, task).node.socketPath,
  );
  const stable = merge(
    { ...container },
    {
      "Config.Env": container.Config.Env?.toSorted(),
      "HostConfig.SecurityOpt": container.HostConfig.SecurityOpt?.toSorted(),
      Mounts: Object.fromEntries(container.Mounts.map((mount) => [mount.Destination, mount])),
      "State.Health.Log": undefined,
      "NetworkSettings.SandboxID": undefined,
      ExecIDs: undefined,
      GraphDriver: undefined,
    },
  );
  side.note(key, withoutEmpty(stable));
}

/** Tries the fields that a swarm may refuse. */
export async function singleFields(side: Side): Promise<void> {
  await create(side, "config", { Name: "single", Data: btoa("a") });
  const bases = {
    service: serviceWith("single", { "Mode.Replicated.Replicas": 0 }),
    network: { Name: "single", Driver: "overlay", Scope: "swarm" },
    secret: { Name: "single", Data: btoa("a") },
  };
  for (const kind of ["service", "network", "secret"] as const) {
    for (const [path, value] of Object.entries(SINGLE[kind])) {
      const body = merge(bases[kind], { [path]: value });
      if (JSON.stringify(forVersion(body, side.apiMinor)) !== JSON.stringify(body)) continue;
      const key = `${kind}/${path.split(".").at(-1)}${path === "Networks" ? "#old" : ""}`;
      const { status } = await create(side, kind, body, key);
      if (status < 400) await side.must(`DELETE /${kind}s/<${kind}:single>`);
    }
  }
}
