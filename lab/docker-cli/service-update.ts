import { type Docker, Refusal } from "./docker.ts";
import { IMAGE, withFileObject, withService } from "./service-create.ts";
import { expectAt, type Trial, type Trials } from "./trial.ts";

const SECOND = 1_000_000_000;
const TASK = "Spec.TaskTemplate";
const CONTAINER = `${TASK}.ContainerSpec`;

interface Update {
  /** Options of `docker service create`. Default: none. */
  readonly before?: readonly string[];
  readonly words: readonly string[];
  readonly path: string;
  readonly expected: unknown;
}

/** Creates a service without tasks, updates it, and checks its spec. */
function updates({ before = [], words, path, expected }: Update): Trial {
  return (docker: Docker) =>
    withService(docker, ["--replicas", "0", ...before], async (id) => {
      await docker.run("service", "update", "--detach", ...words, id);
      expectAt(await docker.inspect("service", id), path, expected);
    });
}

/** For options that Docker's own command line leaves out of its request. */
function isNotSent(trial: Trial): Trial {
  return async (docker) => {
    try {
      await trial(docker);
    } catch (error) {
      if (error instanceof Refusal) throw error;
      throw new Refusal("the docker command line ignores this option in updates", { cause: error });
    }
  };
}

/** The options that add and remove items of a list. */
function listOptions(
  name: string,
  path: string,
  item: { readonly added: string; readonly removed?: string; readonly shown: RegExp },
): Trials {
  const { added, removed = added, shown } = item;
  const isGone = new RegExp(`^(?![^]*${shown.source})`);
  return {
    [`--${name}-add`]: updates({ words: [`--${name}-add`, added], path, expected: shown }),
    [`--${name}-rm`]: updates({
      before: [`--${name}`, added],
      words: [`--${name}-rm`, removed],
      path,
      expected: isGone,
    }),
  };
}

function fileOptions(kind: "secret" | "config", path: string): Trials {
  const withFile = (trial: (name: string) => Trial): Trial => withFileObject(kind, trial);
  return {
    [`--${kind}-add`]: withFile((name) =>
      updates({ words: [`--${kind}-add`, name], path, expected: new RegExp(`"${name}"`) }),
    ),
    [`--${kind}-rm`]: withFile((name) =>
      updates({
        before: [`--${kind}`, name],
        words: [`--${kind}-rm`, name],
        path,
        expected: undefined,
      }),
    ),
  };
}

/** Options with one value, which replaces the previous one. */
const values: readonly (readonly [
  option: string,
  value: string,
  path: string,
  expected: unknown,
])[] = [
  ["--args", "sleep '2 3'", `${CONTAINER}.Args`, ["sleep", "2 3"]],
  ["--credential-spec", "file://a", `${CONTAINER}.Privileges.CredentialSpec.File`, "a"],
  ["--endpoint-mode", "dnsrr", "Spec.EndpointSpec.Mode", "dnsrr"],
  ["--entrypoint", "env", `${CONTAINER}.Command`, ["env"]],
  ["--health-cmd", "true", `${CONTAINER}.Healthcheck.Test`, ["CMD-SHELL", "true"]],
  ["--health-interval", "3s", `${CONTAINER}.Healthcheck.Interval`, 3 * SECOND],
  ["--health-retries", "4", `${CONTAINER}.Healthcheck.Retries`, 4],
  ["--health-start-period", "5s", `${CONTAINER}.Healthcheck.StartPeriod`, 5 * SECOND],
  ["--health-timeout", "2s", `${CONTAINER}.Healthcheck.Timeout`, 2 * SECOND],
  ["--hostname", "bee", `${CONTAINER}.Hostname`, "bee"],
  ["--image", "waggle-test:2", `${CONTAINER}.Image`, "waggle-test:2"],
  ["--isolation", "process", `${CONTAINER}.Isolation`, "process"],
  ["--limit-cpu", "0.5", `${TASK}.Resources.Limits.NanoCPUs`, SECOND / 2],
  ["--limit-memory", "64m", `${TASK}.Resources.Limits.MemoryBytes`, 67_108_864],
  ["--limit-pids", "50", `${TASK}.Resources.Limits.Pids`, 50],
  ["--log-driver", "local", `${TASK}.LogDriver.Name`, "local"],
  ["--memory-swap", "128m", `${TASK}.Resources.SwapBytes`, 134_217_728],
  ["--memory-swappiness", "5", `${TASK}.Resources.MemorySwappiness`, 5],
  ["--oom-score-adj", "9", `${CONTAINER}.OomScoreAdj`, 9],
  ["--replicas", "3", "Spec.Mode.Replicated.Replicas", 3],
  ["--replicas-max-per-node", "2", `${TASK}.Placement.MaxReplicas`, 2],
  ["--reserve-cpu", "0.1", `${TASK}.Resources.Reservations.NanoCPUs`, SECOND / 10],
  ["--reserve-memory", "8m", `${TASK}.Resources.Reservations.MemoryBytes`, 8_388_608],
  ["--restart-condition", "none", `${TASK}.RestartPolicy.Condition`, "none"],
  ["--restart-delay", "2s", `${TASK}.RestartPolicy.Delay`, 2 * SECOND],
  ["--restart-max-attempts", "3", `${TASK}.RestartPolicy.MaxAttempts`, 3],
  ["--restart-window", "9s", `${TASK}.RestartPolicy.Window`, 9 * SECOND],
  ["--stop-grace-period", "7s", `${CONTAINER}.StopGracePeriod`, 7 * SECOND],
  ["--stop-signal", "SIGINT", `${CONTAINER}.StopSignal`, "SIGINT"],
  ["--user", "1000", `${CONTAINER}.User`, "1000"],
  ["--workdir", "/www", `${CONTAINER}.Dir`, "/www"],
  ...["Update", "Rollback"].flatMap(
    (name) =>
      [
        [`--${name.toLowerCase()}-delay`, "3s", `Spec.${name}Config.Delay`, 3 * SECOND],
        [
          `--${name.toLowerCase()}-failure-action`,
          "continue",
          `Spec.${name}Config.FailureAction`,
          "continue",
        ],
        [
          `--${name.toLowerCase()}-max-failure-ratio`,
          "0.5",
          `Spec.${name}Config.MaxFailureRatio`,
          0.5,
        ],
        [`--${name.toLowerCase()}-monitor`, "4s", `Spec.${name}Config.Monitor`, 4 * SECOND],
        [`--${name.toLowerCase()}-order`, "start-first", `Spec.${name}Config.Order`, "start-first"],
        [`--${name.toLowerCase()}-parallelism`, "2", `Spec.${name}Config.Parallelism`, 2],
      ] as const,
  ),
];

/** Trials of `docker service update`. */
export const serviceUpdate: Trials = {
  "": updates({ words: ["--replicas", "2"], path: "Spec.Mode.Replicated.Replicas", expected: 2 }),
  ...Object.fromEntries(
    values.map(([option, value, path, expected]) => [
      option,
      updates({ words: [option, value], path, expected }),
    ]),
  ),
  "--cap-add": updates({
    words: ["--cap-add", "NET_ADMIN"],
    path: `${CONTAINER}.CapabilityAdd`,
    expected: /NET_ADMIN/,
  }),
  "--cap-drop": updates({
    words: ["--cap-drop", "CHOWN"],
    path: `${CONTAINER}.CapabilityDrop`,
    expected: /CHOWN/,
  }),
  ...fileOptions("config", `${CONTAINER}.Configs`),
  ...listOptions("constraint", `${TASK}.Placement`, {
    added: "node.id==x",
    shown: /node\.id==x/,
  }),
  ...listOptions("container-label", CONTAINER, {
    added: "a=b",
    removed: "a",
    shown: /"a":"b"/,
  }),
  "--detach": updates({ words: ["--detach"], path: "Spec.Mode.Replicated.Replicas", expected: 0 }),
  ...listOptions("dns", CONTAINER, { added: "192.0.2.53", shown: /192\.0\.2\.53/ }),
  ...listOptions("dns-option", CONTAINER, { added: "debug", shown: /"debug"/ }),
  ...listOptions("dns-search", CONTAINER, { added: "example", shown: /"example"/ }),
  ...listOptions("env", CONTAINER, { added: "A=1", removed: "A", shown: /"A=1"/ }),
  "--force": updates({ words: ["--force"], path: `${TASK}.ForceUpdate`, expected: 1 }),
  ...listOptions("generic-resource", `${TASK}.Resources`, {
    added: "gpu=1",
    removed: "gpu",
    shown: /"gpu"/,
  }),
  ...listOptions("group", CONTAINER, { added: "audio", shown: /"audio"/ }),
  ...listOptions("host", CONTAINER, { added: "db:192.0.2.1", shown: /192\.0\.2\.1/ }),
  "--init": updates({ words: ["--init"], path: `${CONTAINER}.Init`, expected: true }),
  ...listOptions("label", "Spec", { added: "a=b", removed: "a", shown: /"a":"b"/ }),
  "--log-opt": updates({
    words: ["--log-driver", "local", "--log-opt", "max-size=1m"],
    path: `${TASK}.LogDriver.Options`,
    expected: { "max-size": "1m" },
  }),
  "--health-start-interval": isNotSent(
    updates({
      words: ["--health-cmd", "true", "--health-start-interval", "2s"],
      path: `${CONTAINER}.Healthcheck.StartInterval`,
      expected: 2 * SECOND,
    }),
  ),
  "--max-concurrent": isNotSent(
    updates({
      before: ["--mode", "replicated-job", "--replicas", "4"],
      words: ["--max-concurrent", "2"],
      path: "Spec.Mode.ReplicatedJob.MaxConcurrent",
      expected: 2,
    }),
  ),
  ...listOptions("mount", CONTAINER, {
    added: "type=volume,source=data,target=/data",
    removed: "/data",
    shown: /"\/data"/,
  }),
  ...listOptions("network", TASK, { added: "host", shown: /"Target":"host"/ }),
  "--no-healthcheck": updates({
    words: ["--no-healthcheck"],
    path: `${CONTAINER}.Healthcheck.Test`,
    expected: ["NONE"],
  }),
  "--no-resolve-image": updates({
    words: ["--no-resolve-image", "--image", IMAGE],
    path: `${CONTAINER}.Image`,
    expected: IMAGE,
  }),
  ...listOptions("placement-pref", `${TASK}.Placement`, {
    added: "spread=node.labels.zone",
    shown: /node\.labels\.zone/,
  }),
  "--publish-add": updates({
    words: ["--publish-add", "18081:80"],
    path: "Spec.EndpointSpec.Ports",
    expected: /18081/,
  }),
  "--publish-rm": updates({
    before: ["--publish", "18082:80"],
    words: ["--publish-rm", "80"],
    path: "Spec.EndpointSpec.Ports",
    expected: undefined,
  }),
  "--quiet": updates({ words: ["--quiet"], path: "Spec.Mode.Replicated.Replicas", expected: 0 }),
  "--read-only": updates({
    words: ["--read-only"],
    path: `${CONTAINER}.ReadOnly`,
    expected: true,
  }),
  "--rollback": (docker) =>
    withService(docker, ["--replicas", "0"], async (id) => {
      await docker.run("service", "update", "--detach", "--env-add", "A=1", id);
      await docker.run("service", "update", "--detach", "--rollback", id);
      expectAt(await docker.inspect("service", id), `${CONTAINER}.Env`, undefined);
    }),
  ...fileOptions("secret", `${CONTAINER}.Secrets`),
  ...listOptions("sysctl", CONTAINER, {
    added: "net.core.somaxconn=99",
    removed: "net.core.somaxconn",
    shown: /somaxconn/,
  }),
  "--tty": updates({ words: ["--tty"], path: `${CONTAINER}.TTY`, expected: true }),
  ...listOptions("ulimit", CONTAINER, {
    added: "nofile=99:100",
    removed: "nofile",
    shown: /"nofile"/,
  }),
  "--with-registry-auth": updates({
    words: ["--with-registry-auth"],
    path: "Spec.Mode.Replicated.Replicas",
    expected: 0,
  }),
};
