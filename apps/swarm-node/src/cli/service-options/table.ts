// The options of `service create`, `service update` and their plans. A new option is one row. Rows
// are applied from top to bottom, whatever their order on the command line.
import type { UpdateConfigJson } from "@waggle/client";
import { readText } from "../../io/read-file.ts";
import { splitWords } from "../arguments.ts";
import { changedMode, MODES } from "../commands/service-mode.ts";
import {
  add,
  type SpecChange,
  type Flag,
  list,
  map,
  type SpecField,
  service,
  set,
  setKey,
  toggle,
  value,
} from "./flags.ts";
import { bytes, count, cpus, duration, integer, oneOf, ratio, refuse } from "./values.ts";
import * as items from "./items.ts";

const task = service.at("TaskTemplate");
const container = task.at("ContainerSpec");
const env = container.at("Env");
const dns = container.at("DNSConfig");
const health = container.at("Healthcheck");
const limits = task.at("Resources").at("Limits");
const reserved = task.at("Resources").at("Reservations");
const placement = task.at("Placement");
const constraints = placement.at("Constraints");
const restart = task.at("RestartPolicy");
const endpoint = service.at("EndpointSpec");
const logDriver = task.at("LogDriver");

const expressions = items.words("expression");
const modeName = oneOf("replicated", "global", "replicated-job", "global-job");

/** The rows, by their heading in the help. */
// oxfmt-ignore
export const SERVICE_OPTIONS: Readonly<Record<string, readonly (Flag | readonly Flag[])[]>> = {
  Service: [
    { ...value("--name <name>", service.at("Name"), String, "name of the service (default: chosen by the node)"), only: "create" },
    { usage: "--mode <mode>", only: "create", choices: modeName.choices, read: (text) => set(service.at("Mode"), MODES[modeName(text)]),
      help: "service mode: a fixed number of tasks (the default), or one per node; job tasks run to completion" },
    inMode("--replicas <number>", "replicas", "number of tasks, or of completions of a job (default for a new service: 1)"),
    inMode("--max-concurrent <number>", "maxConcurrent", "maximum number of concurrent job tasks (default: all)"),
    alsoInUpdate(map("-l, --label <key=value>", service.at("Labels"), "service label")),
    { usage: "--force", only: "update", help: "replace all tasks even if nothing else changes", read: () => forceUpdate },
  ],
  "Container or process": [
    { ...value("--image <image>", container.at("Image"), String, "new image"), only: "update" },
    { ...value("--args <command>", container.at("Args"), splitWords, "new command and arguments as a single string; quote arguments that contain spaces"), only: "update" },
    value("--entrypoint <command>", container.at("Command"), splitWords, "override the image's entrypoint"),
    // Node.js takes `--env-file` for itself, even after the script, and applies the NODE_OPTIONS in
    // the file.
    { usage: "--env-from <file>", only: "create", help: "file of KEY=value lines, like docker's --env-file (repeatable)", read: addVariablesOf },
    alsoInUpdate(list("-e, --env <KEY=value>", env, items.variables, "environment variable")),
    value("-w, --workdir <directory>", container.at("Dir"), String, "working directory"),
    value("-u, --user <user[:group]>", container.at("User"), String, "user and group, as names or numbers"),
    list("--group <group>", container.at("Groups"), items.words("group"), "supplementary group"),
    value("--hostname <name>", container.at("Hostname"), String, "host name"),
    map("--container-label <key=value>", container.at("Labels"), "container label"),
    toggle("--init", container.at("Init"), "run an init process that forwards signals"),
    toggle("-t, --tty", container.at("TTY"), "allocate a pseudo-TTY"),
    capability("--cap-drop <capability>", "CapabilityDrop", "CapabilityAdd", "drop a Linux capability, or ALL"),
    capability("--cap-add <capability>", "CapabilityAdd", "CapabilityDrop", "add a Linux capability, or ALL"),
    toggle("--privileged", container.at("Privileged"), "give the container all capabilities, and all devices of its node"),
    list("--device <path[:target][:rwm]>", container.at("Devices"), items.devices, "host device, such as /dev/fuse"),
    map("--sysctl <key=value>", container.at("Sysctls"), "kernel parameter"),
    value("--stop-signal <signal>", container.at("StopSignal"), String, "signal that stops a task"),
    value("--stop-grace-period <duration>", container.at("StopGracePeriod"), duration, "time between the stop signal and SIGKILL"),
    value("--log-driver <driver>", logDriver, (Name) => ({ Name }), "log driver; removes the options of the previous one"),
    { usage: "--log-opt <key=value>", help: "log driver option, such as max-size=10m (repeatable)", read: (text) => setKey(logDriver.at("Options"), text) },
  ],
  Files: [
    list("--mount <mount>", container.at("Mounts"), items.mounts, "type=volume|bind|tmpfs,source=…,target=…[,readonly]"),
    list("--secret <secret>", container.at("Secrets"), items.secrets, "a secret's name, or source=…,target=…,uid=…,gid=…,mode=…"),
    list("--config <config>", container.at("Configs"), items.configs, "a config's name, or source=…,target=…,uid=…,gid=…,mode=…"),
    { usage: "--shm-size <size>", help: "size of /dev/shm, such as 1g; creates a tmpfs mount", read: (text) => add(container.at("Mounts"), items.mounts, [{ Type: "tmpfs", Target: "/dev/shm", TmpfsOptions: { SizeBytes: bytes(text) } }]) },
    toggle("--read-only", container.at("ReadOnly"), "make the container's root file system read-only"),
  ],
  Networks: [
    list("-p, --publish <port>", endpoint.at("Ports"), items.ports, "port to publish on all nodes, such as 8080:80 or 53:53/udp, or only on the tasks' nodes, such as 127.0.0.1:8080:80 or published=80,target=80,mode=host; a process listens on $PORT"),
    list("--network <network>", task.at("Networks"), items.networks, "a network's name, or name=…,alias=…"),
    value("--endpoint-mode <mode>", endpoint.at("Mode"), oneOf("vip", "dnsrr"), "whether the service's name resolves to one virtual address, or to its tasks"),
    list("--host <name:address>", container.at("Hosts"), items.hosts, "entry in /etc/hosts"),
    list("--dns <address>", dns.at("Nameservers"), items.words("address", items.address), "DNS server"),
    list("--dns-search <domain>", dns.at("Search"), items.words("domain"), "DNS search domain"),
    list("--dns-option <option>", dns.at("Options"), items.words("option"), "DNS option, such as ndots:2"),
  ],
  "Health check": healthCheck([
    value("--health-cmd <command>", health.at("Test"), (text) => (text === "" ? [] : ["CMD-SHELL", text]), "shell command that succeeds while a task is healthy"),
    value("--health-interval <duration>", health.at("Interval"), duration, "time between checks"),
    value("--health-timeout <duration>", health.at("Timeout"), duration, "maximum duration of one check"),
    value("--health-retries <number>", health.at("Retries"), count, "consecutive failed checks before a task is replaced"),
    value("--health-start-period <duration>", health.at("StartPeriod"), duration, "startup period during which failed checks do not count"),
    value("--health-start-interval <duration>", health.at("StartInterval"), duration, "time between checks in the start period"),
  ]),
  Resources: [
    value("--limit-cpu <cpus>", limits.at("NanoCPUs"), cpus, "CPU limit per task, such as 0.5; 0: no limit"),
    value("--limit-memory <size>", limits.at("MemoryBytes"), bytes, "memory limit per task, such as 512m; 0: no limit"),
    value("--limit-pids <number>", limits.at("Pids"), count, "process limit per task; 0: no limit"),
    value("--reserve-cpu <cpus>", reserved.at("NanoCPUs"), cpus, "CPUs to reserve per task"),
    value("--reserve-memory <size>", reserved.at("MemoryBytes"), bytes, "memory to reserve per task"),
    list("--generic-resource <KIND=number>", reserved.at("GenericResources"), items.genericResources, "units that a task reserves, such as GPU=1"),
    list("--ulimit <name=soft[:hard]>", container.at("Ulimits"), items.ulimits, "resource limit, such as nofile=4096"),
    value("--oom-score-adj <number>", container.at("OomScoreAdj"), integer, "-1000 to 1000; when out of memory, the kernel kills tasks with higher scores first"),
  ],
  Placement: [
    { usage: "--constraint <expression>", only: "update", help: "replace all placement constraints (repeatable)", read: replaceConstraints },
    list("--constraint <expression>", constraints, expressions, "placement constraint, such as node.role==worker"),
    list("--placement-pref <spread=label>", placement.at("Preferences"), items.preferences, "label to spread tasks across, such as spread=node.labels.zone"),
    value("--platform <os/architecture>", placement.at("Platforms"), platforms, "use only nodes of this platform, such as linux/arm64; empty: all"),
    value("--replicas-max-per-node <number>", placement.at("MaxReplicas"), count, "maximum number of tasks per node; 0: no limit"),
  ],
  Restarts: [
    value("--restart-condition <condition>", restart.at("Condition"), oneOf("none", "on-failure", "any"), "when to restart a task that exits"),
    value("--restart-delay <duration>", restart.at("Delay"), duration, "delay before a replacement starts"),
    value("--restart-max-attempts <number>", restart.at("MaxAttempts"), count, "maximum number of restarts; 0: no limit"),
    value("--restart-window <duration>", restart.at("Window"), duration, "time window in which restarts are counted"),
  ],
  "Updates and rollbacks": [
    // In the API, no parallelism means all at once. Users expect one at a time.
    rollout("update", service.at("UpdateConfig", { Parallelism: 1 }), ["pause", "continue", "rollback"]),
    rollout("rollback", service.at("RollbackConfig", { Parallelism: 1 }), ["pause", "continue"]),
  ],
};

// oxfmt-ignore
function rollout(name: string, at: SpecField<UpdateConfigJson>, actions: NonNullable<UpdateConfigJson["FailureAction"]>[]): Flag[] {
  return [
    value(`--${name}-parallelism <number>`, at.at("Parallelism"), count, "number of tasks to replace concurrently; 0: all"),
    value(`--${name}-delay <duration>`, at.at("Delay"), duration, "delay between two replacements"),
    value(`--${name}-order <order>`, at.at("Order"), oneOf("stop-first", "start-first"), "whether a new task starts before the old one stops"),
    value(`--${name}-monitor <duration>`, at.at("Monitor"), duration, "how long to monitor each new task for failure"),
    value(`--${name}-max-failure-ratio <ratio>`, at.at("MaxFailureRatio"), ratio, "fraction of new tasks that may fail"),
    value(`--${name}-failure-action <action>`, at.at("FailureAction"), oneOf(...actions), `action to take if the ${name} fails`),
  ];
}

function inMode(usage: string, key: "replicas" | "maxConcurrent", help: string): Flag {
  const read = (text: string): SpecChange => {
    const change = { [key]: count(text) };
    return (spec) => ({ ...spec, Mode: changedMode(spec.Mode ?? MODES.replicated, change) });
  };
  return { usage, help, read };
}

/** Makes `service update` also accept the `create` form of a flag. */
function alsoInUpdate(flags: readonly Flag[]): Flag[] {
  const help = "same as the -add form of this option";
  const more = flags.filter(({ only }) => only === "create");
  return [...flags, ...more.map((flag): Flag => ({ ...flag, only: "update", help }))];
}

function forceUpdate(...[spec]: Parameters<SpecChange>): ReturnType<SpecChange> {
  const counter = task.at("ForceUpdate");
  return counter.write(spec, (counter.read(spec) ?? 0) + 1);
}

function platforms(text: string): { OS: string; Architecture: string }[] {
  if (text === "") return [];
  const [OS = "", Architecture = refuse("write OS/ARCHITECTURE, such as linux/arm64.")] =
    text.split("/");
  return [{ OS, Architecture }];
}

function replaceConstraints(text: string, isFirst: boolean): SpecChange {
  return isFirst ? set(constraints, [text]) : add(constraints, expressions, [text]);
}

/**
 * Adds the variables of a file. As with docker, values are taken as they are, with their quotes. A
 * name without a value is skipped if it is unset.
 */
function addVariablesOf(file: string): SpecChange {
  return async (spec, context) => {
    const lines = (await readText(file, context.io)).split(/\r?\n/).map((line) => line.trimStart());
    const wrong = lines.findIndex((line) => !/^($|#|[^\s=]+(=|$))/.test(line));
    if (wrong !== -1) refuse(`line ${wrong + 1} of ${file} is not KEY=value. Nothing changed.`);
    const entries = lines.filter(
      (line) => /^[^#].*=/s.test(line) || Object.hasOwn(context.io.env, line),
    );
    return add(env, items.variables, entries)(spec, context);
  };
}

type Capabilities = "CapabilityAdd" | "CapabilityDrop";

/**
 * Creates `--cap-add` or `--cap-drop`. As with docker, an update only removes a capability from the
 * opposite list if it is there, and `RESET` empties the list.
 */
function capability(
  usage: string,
  own: Capabilities,
  opposite: Capabilities,
  help: string,
): Flag[] {
  const [at, other] = [container.at(own), container.at(opposite)];
  const nameOf = (text: string): string => text.toUpperCase().replace(/^(?!CAP_|ALL$)/, "CAP_");
  const create = (text: string): SpecChange => add(at, items.words(""), [nameOf(text)]);
  const update =
    (text: string): SpecChange =>
    (spec, context) => {
      if (nameOf(text) === "CAP_RESET") return at.write(spec, []);
      const before = other.read(spec) ?? [];
      const kept = before.filter((name) => nameOf(name) !== nameOf(text));
      return kept.length < before.length ? other.write(spec, kept) : create(text)(spec, context);
    };
  return [
    { usage, help: `${help} (repeatable)`, only: "create", read: create },
    { usage, help: `${help} (repeatable)`, only: "update", read: update },
  ];
}

/** Adds `--no-healthcheck`. Each of the other flags undoes it. */
function healthCheck(flags: readonly Flag[]): Flag[] {
  const test = health.at("Test");
  const enabling = (flag: Flag): Flag => ({
    ...flag,
    conflicts: ["noHealthcheck"],
    read: (text, isFirst) => {
      const change = flag.read(text, isFirst);
      return (spec, context) =>
        change(test.read(spec)?.[0] === "NONE" ? test.write(spec, []) : spec, context);
    },
  });
  const read = (): SpecChange => set(health, { Test: ["NONE"] });
  return [
    ...flags.map(enabling),
    { usage: "--no-healthcheck", help: "disable health checks, including the image's", read },
  ];
}
