import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Docker } from "./docker.ts";
import { expectAt, type Trial, type Trials } from "./trial.ts";

export const IMAGE = "waggle-test:1";
const COMMAND = [IMAGE, "sleep", "1000"] as const;
const CONTAINER_TIMEOUT_MS = 60_000;

/** Creates a service, and removes it after the check. */
export async function withService(
  docker: Docker,
  words: readonly string[],
  check: (name: string) => Promise<void>,
): Promise<void> {
  const name = docker.newName();
  const isNamed = words.includes("--name");
  const options = ["--detach", "--no-resolve-image", ...(isNamed ? [] : ["--name", name])];
  const id = await docker.run("service", "create", ...options, ...words, ...COMMAND);
  try {
    await check(id.trim());
  } finally {
    await docker.run("service", "rm", id.trim());
  }
}

/** The option is a part of the service's spec, which the managers follow. */
function inService(words: readonly string[], path: string, expected: unknown): Trial {
  return (docker) =>
    withService(docker, words, async (name) => {
      expectAt(await docker.inspect("service", name), path, expected);
    });
}

/** The service's container has the option. */
function inContainer(words: readonly string[], path: string, expected: unknown): Trial {
  return (docker) =>
    withService(docker, words, async (name) => {
      const container = await containerOf(docker, name);
      expectAt(await docker.worker.inspect("container", container), path, expected);
    });
}

interface InspectedTask {
  readonly Status: {
    readonly State: string;
    readonly Err?: string;
    readonly ContainerStatus?: { readonly ContainerID: string };
  };
}

/** Waits until the service has a container. @throws with the task's error if it has none in time */
async function containerOf(docker: Docker, service: string): Promise<string> {
  const deadline = performance.now() + CONTAINER_TIMEOUT_MS;
  let state = "no task";
  while (performance.now() < deadline) {
    const [id] = (await docker.run("service", "ps", "--quiet", "--no-trunc", service)).split("\n");
    if (id !== undefined && id !== "") {
      const { Status: status } = (await docker.inspect("task", id)) as InspectedTask;
      state = `${status.State} ${status.Err ?? ""}`;
      const container = status.ContainerStatus?.ContainerID ?? "";
      if (container !== "" && status.State !== "preparing") return container;
    }
    await sleep(200);
  }
  throw new Error(`the service has no container: ${state}`);
}

const SECOND = 1_000_000_000;
const TASK = "Spec.TaskTemplate";

function withFile(name: string, content: string, trial: (path: string) => Trial): Trial {
  return async (docker) => {
    const path = join(docker.directory, name);
    writeFileSync(path, content);
    await trial(path)(docker);
  };
}

/** Creates a secret or config for the trial. */
export function withFileObject(kind: "secret" | "config", trial: (name: string) => Trial): Trial {
  return async (docker) => {
    const name = docker.newName();
    await docker.runWith({ input: "content" }, kind, "create", name, "-");
    try {
      await trial(name)(docker);
    } finally {
      await docker.run(kind, "rm", name);
    }
  };
}

const health = (option: string, value: string, expected: unknown): Trial =>
  inContainer(
    // The task has its container after the first check, which is after 30 s by default. A later
    // option replaces this one.
    [
      "--health-cmd",
      "true",
      "--health-interval",
      "1s",
      ...(option === "--health-cmd" ? [] : [option, value]),
    ],
    "Config.Healthcheck",
    expected,
  );

/** Trials of `docker service create`. */
export const serviceCreate: Trials = {
  "": inContainer([], "Config.Cmd", ["sleep", "1000"]),
  "--cap-add": inContainer(["--cap-add", "NET_ADMIN"], "HostConfig.CapAdd", /NET_ADMIN/),
  "--cap-drop": inContainer(["--cap-drop", "CHOWN"], "HostConfig.CapDrop", /CHOWN/),
  "--config": withFileObject("config", (name) =>
    inContainer(["--config", `source=${name},target=/etc/c`], "Mounts", /"Destination":"\/etc\/c"/),
  ),
  "--constraint": inService(
    ["--constraint", "node.role==manager"],
    `${TASK}.Placement.Constraints`,
    ["node.role==manager"],
  ),
  "--container-label": inContainer(["--container-label", "a=b"], "Config.Labels", { a: "b" }),
  "--credential-spec": inService(
    ["--credential-spec", "file://a.json"],
    `${TASK}.ContainerSpec.Privileges.CredentialSpec.File`,
    "a.json",
  ),
  "--detach": inService(["--detach"], "Spec.Mode.Replicated.Replicas", 1),
  "--dns": inContainer(["--dns", "192.0.2.53"], "HostConfig.Dns", ["192.0.2.53"]),
  "--dns-option": inContainer(["--dns-option", "debug"], "HostConfig.DnsOptions", ["debug"]),
  "--dns-search": inContainer(["--dns-search", "example"], "HostConfig.DnsSearch", ["example"]),
  "--endpoint-mode": inService(["--endpoint-mode", "dnsrr"], "Spec.EndpointSpec.Mode", "dnsrr"),
  "--entrypoint": inContainer(["--entrypoint", "env"], "Config.Entrypoint", ["env"]),
  "--env": inContainer(["--env", "A=1"], "Config.Env", /"A=1"/),
  "--env-file": withFile("variables", "B=2\n", (path) =>
    inContainer(["--env-file", path], "Config.Env", /"B=2"/),
  ),
  "--generic-resource": inService(
    ["--generic-resource", "gpu=1"],
    `${TASK}.Resources.Reservations.GenericResources`,
    /"gpu"/,
  ),
  "--group": inContainer(["--group", "7"], "HostConfig.GroupAdd", ["7"]),
  "--health-cmd": health("--health-cmd", "", { Test: ["CMD-SHELL", "true"] }),
  "--health-interval": health("--health-interval", "3s", { Interval: 3 * SECOND }),
  "--health-retries": health("--health-retries", "4", { Retries: 4 }),
  "--health-start-interval": inService(
    ["--health-cmd", "true", "--health-start-interval", "2s"],
    `${TASK}.ContainerSpec.Healthcheck.StartInterval`,
    2 * SECOND,
  ),
  "--health-start-period": health("--health-start-period", "5s", { StartPeriod: 5 * SECOND }),
  "--health-timeout": health("--health-timeout", "2s", { Timeout: 2 * SECOND }),
  "--host": inContainer(["--host", "db:192.0.2.1"], "HostConfig.ExtraHosts", ["db:192.0.2.1"]),
  "--hostname": inContainer(["--hostname", "bee"], "Config.Hostname", "bee"),
  "--init": inService(["--init"], `${TASK}.ContainerSpec.Init`, true),
  "--isolation": inService(
    ["--isolation", "process"],
    `${TASK}.ContainerSpec.Isolation`,
    "process",
  ),
  "--label": inService(["--label", "a=b"], "Spec.Labels", { a: "b" }),
  "--limit-cpu": inContainer(["--limit-cpu", "0.5"], "HostConfig.NanoCpus", SECOND / 2),
  "--limit-memory": inContainer(["--limit-memory", "64m"], "HostConfig.Memory", 67_108_864),
  "--limit-pids": inContainer(["--limit-pids", "50"], "HostConfig.PidsLimit", 50),
  "--log-driver": inContainer(
    ["--log-driver", "json-file"],
    "HostConfig.LogConfig.Type",
    "json-file",
  ),
  "--log-opt": inContainer(
    ["--log-driver", "json-file", "--log-opt", "max-size=1m"],
    "HostConfig.LogConfig.Config",
    { "max-size": "1m" },
  ),
  "--max-concurrent": inService(
    ["--mode", "replicated-job", "--max-concurrent", "2", "--replicas", "4"],
    "Spec.Mode.ReplicatedJob",
    { MaxConcurrent: 2, TotalCompletions: 4 },
  ),
  "--memory-swap": inService(
    ["--limit-memory", "64m", "--memory-swap", "128m"],
    `${TASK}.Resources.SwapBytes`,
    134_217_728,
  ),
  "--memory-swappiness": inService(
    ["--memory-swappiness", "5"],
    `${TASK}.Resources.MemorySwappiness`,
    5,
  ),
  "--mode": inService(["--mode", "global"], "Spec.Mode.Global", {}),
  "--mount": inContainer(
    ["--mount", "type=tmpfs,target=/scratch"],
    "HostConfig.Mounts",
    /"\/scratch"/,
  ),
  "--name": inService(["--name", "trial-name"], "Spec.Name", "trial-name"),
  "--network": inContainer(["--network", "host"], "HostConfig.NetworkMode", "host"),
  "--no-healthcheck": inContainer(["--no-healthcheck"], "Config.Healthcheck.Test", ["NONE"]),
  "--no-resolve-image": inService(["--no-resolve-image"], `${TASK}.ContainerSpec.Image`, IMAGE),
  "--oom-score-adj": inContainer(["--oom-score-adj", "1000"], "HostConfig.OomScoreAdj", 1_000),
  "--placement-pref": inService(
    ["--placement-pref", "spread=node.labels.zone"],
    `${TASK}.Placement.Preferences`,
    [{ Spread: { SpreadDescriptor: "node.labels.zone" } }],
  ),
  "--publish": inService(["--publish", "18080:80"], "Endpoint.Ports", /"PublishedPort":18080/),
  "--quiet": inService(["--quiet"], "Spec.Mode.Replicated.Replicas", 1),
  "--read-only": inContainer(["--read-only"], "HostConfig.ReadonlyRootfs", true),
  "--replicas": inService(["--replicas", "3"], "Spec.Mode.Replicated.Replicas", 3),
  "--replicas-max-per-node": inService(
    ["--replicas-max-per-node", "2"],
    `${TASK}.Placement.MaxReplicas`,
    2,
  ),
  "--reserve-cpu": inService(
    ["--reserve-cpu", "0.1"],
    `${TASK}.Resources.Reservations.NanoCPUs`,
    SECOND / 10,
  ),
  "--reserve-memory": inService(
    ["--reserve-memory", "8m"],
    `${TASK}.Resources.Reservations.MemoryBytes`,
    8_388_608,
  ),
  "--restart-condition": inService(
    ["--restart-condition", "on-failure"],
    `${TASK}.RestartPolicy.Condition`,
    "on-failure",
  ),
  "--restart-delay": inService(
    ["--restart-delay", "2s"],
    `${TASK}.RestartPolicy.Delay`,
    2 * SECOND,
  ),
  "--restart-max-attempts": inService(
    ["--restart-max-attempts", "3"],
    `${TASK}.RestartPolicy.MaxAttempts`,
    3,
  ),
  "--restart-window": inService(
    ["--restart-window", "9s"],
    `${TASK}.RestartPolicy.Window`,
    9 * SECOND,
  ),
  ...changeOptions("rollback", "RollbackConfig"),
  "--secret": withFileObject("secret", (name) =>
    inContainer(["--secret", name], "Mounts", new RegExp(`/run/secrets/${name}`)),
  ),
  "--stop-grace-period": inContainer(["--stop-grace-period", "7s"], "Config.StopTimeout", 7),
  "--stop-signal": inContainer(["--stop-signal", "SIGINT"], "Config.StopSignal", "SIGINT"),
  "--sysctl": inContainer(["--sysctl", "net.core.somaxconn=99"], "HostConfig.Sysctls", {
    "net.core.somaxconn": "99",
  }),
  "--tty": inContainer(["--tty"], "Config.Tty", true),
  "--ulimit": inContainer(["--ulimit", "nofile=99:100"], "HostConfig.Ulimits", /"nofile"/),
  ...changeOptions("update", "UpdateConfig"),
  "--user": inContainer(["--user", "1000"], "Config.User", "1000"),
  "--with-registry-auth": inService(["--with-registry-auth"], "Spec.Mode.Replicated.Replicas", 1),
  "--workdir": inContainer(["--workdir", "/www"], "Config.WorkingDir", "/www"),
};

/** The options of updates and rollbacks. */
function changeOptions(change: "update" | "rollback", config: string): Trials {
  const values = [
    ["delay", "3s", "Delay", 3 * SECOND],
    ["failure-action", "continue", "FailureAction", "continue"],
    ["max-failure-ratio", "0.5", "MaxFailureRatio", 0.5],
    ["monitor", "4s", "Monitor", 4 * SECOND],
    ["order", "start-first", "Order", "start-first"],
    ["parallelism", "2", "Parallelism", 2],
  ] as const;
  return Object.fromEntries(
    values.map(([name, value, field, expected]) => {
      const option = `--${change}-${name}`;
      return [option, inService([option, value], `Spec.${config}.${field}`, expected)];
    }),
  );
}
