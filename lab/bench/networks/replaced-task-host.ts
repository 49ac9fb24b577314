// Runs on a host of its own. Replaces tasks of a service on other hosts, one at a time, and prints
// the CPU time for one in ms. Arguments: this host's address, a folder, the number of replicas and
// of replacements, and "used" if the host shall count as having sent connections to each task.
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createHostNetwork, type Member } from "@waggle/host-network";

const WARM_UP_REPLACEMENTS = 30;
/** The unit of the times in `/proc/PID/stat`. */
const TICK_MS = 10;
/** The timers of the host run this much faster, so that each step seems to take over a second. */
const SPEED_UP = 100;
const STEP_MS = 15;

const [underlayAddress = "", folder = "", ...rest] = process.argv.slice(2);
const [replicas = 0, replacements = 0] = rest.map(Number);
const NETWORKS = [
  { id: "front", prefix: "10.40", routingOnly: false },
  { id: "ingress", prefix: "10.41", routingOnly: true },
];

const addressOf = (prefix: string, at: number): string =>
  `${prefix}.${(at + 10) >> 8}.${(at + 10) & 255}`;
const addressesAt = (at: number): Member["addresses"] =>
  NETWORKS.map(({ id, prefix }) => ({ networkId: id, address: addressOf(prefix, at) }));

function otherHost(at: number): Member {
  const host = addressOf("10.9", at);
  return { id: host, host, addresses: addressesAt(at), names: [], ready: true, isHost: true };
}

function task(at: number, ready: boolean): Member {
  return {
    ...{ id: `task-${at}`, host: addressOf("10.9", at % replicas), serviceId: "web", ready },
    ...{ addresses: addressesAt(replicas + at), names: [`web.${at}`] },
  };
}

/** The CPU time of a process and its descendants, including those that have ended. */
function cpuMsOf(pid: string): number {
  const fields = readFileSync(`/proc/${pid}/stat`, "utf8").replace(/.*\) /, "").split(" ");
  const ticks = fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  const children = readdirSync(`/proc/${pid}/task`).flatMap(
    (thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, "utf8").match(/\d+/g) ?? [],
  );
  return children.reduce((sum, child) => sum + cpuMsOf(child), ticks * TICK_MS);
}

const network = await createHostNetwork({
  underlayAddress,
  resolvers: ["127.0.0.1"],
  partial: true,
  standIn: { file: join(folder, "names.json"), command: ["true"] },
  clock: {
    setTimer: (delayMs, run) => {
      // The comparison of every minute is no cost of a change.
      const timer = setTimeout(run, delayMs < 60_000 ? delayMs / SPEED_UP : 2 ** 30);
      return () => clearTimeout(timer);
    },
  },
});
await network.replaceAll({
  networks: NETWORKS.map(({ id, prefix, routingOnly }, at) => ({
    ...{ id, vxlanId: 4097 + at, subnet: `${prefix}.0.0/16`, address: `${prefix}.0.2` },
    ...{ internal: false, routingOnly },
  })),
  members: Array.from({ length: replicas }, (_, at) => [otherHost(at), task(at, true)]).flat(),
  services: [
    {
      id: "web",
      addresses: NETWORKS.map(({ id, prefix }) => ({
        ...{ networkId: id, virtualIp: `${prefix}.0.5`, names: ["web"] },
      })),
      ports: [{ protocol: "tcp", publishedPort: 8080, targetPort: 80, networkId: "ingress" }],
    },
  ],
});

// The other hosts do not exist. So this adds what a rule would note of connections to their tasks.
if (rest.includes("used")) {
  const elements = Array.from(
    { length: WARM_UP_REPLACEMENTS + replacements },
    (_, at) => `${addressOf("10.41", replicas + at)} . tcp`,
  );
  execFileSync("nft", [`add element ip waggle used { ${elements.join(", ")} }`]);
}

async function replaceTask(at: number): Promise<void> {
  const steps = [
    { put: [task(at, false)] },
    { put: [task(at + replicas, false)] },
    { put: [task(at + replicas, true)] },
    { remove: [`task-${at}`] },
  ];
  for (const members of steps) {
    await network.apply({ members });
    await sleep(STEP_MS);
  }
}

for (let at = 0; at < WARM_UP_REPLACEMENTS; at++) await replaceTask(at);
const beforeMs = cpuMsOf("self");
for (let at = 0; at < replacements; at++) await replaceTask(WARM_UP_REPLACEMENTS + at);
console.log((cpuMsOf("self") - beforeMs) / replacements);
await network.close({ keep: false });
