// Measures how fast changes are applied and packets are sent, between two hosts in network
// namespaces. Run as root:
//   node --conditions=@waggle/source benchmarks/measure.ts
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { Member, NetworkService, NetworkState } from "../src/index.ts";
import type { Lab } from "../test/support/lab.ts";
import { createLab } from "../test/support/lab.ts";
import type { RemoteProcess } from "../test/support/remote-calls.ts";
import { measureRate, measureRoundTrip } from "./path.ts";

const SERVICES = 1000;
const TASKS = 5;

/** Network 2 is a /16 with many services. */
function largeState(lab: Lab): NetworkState {
  const address = (number: number): string => `10.32.${number >> 8}.${number & 255}`;
  const at = (number: number) => [{ networkId: "2", address: address(number) }];
  const services = Array.from({ length: SERVICES }, (_, index): NetworkService => ({
    id: `s${index}`,
    addresses: [{ networkId: "2", virtualIp: address(256 + index), names: [`s${index}`] }],
    ports: [],
  }));
  const members = Array.from({ length: SERVICES * TASKS }, (_, index): Member => ({
    id: `t${index}`,
    host: index % 2 === 0 ? undefined : lab.hosts[1]!.address,
    addresses: at(10_000 + index),
    names: [`t${index}`],
    serviceId: `s${index % SERVICES}`,
    ready: true,
  }));
  const network = { id: "2", vxlanId: 4098, subnet: "10.32.0.0/16", address: "10.32.0.1" };
  return { networks: [{ ...network, internal: false }], members, services };
}

async function time(job: () => Promise<unknown>): Promise<number> {
  const begin = performance.now();
  await job();
  return performance.now() - begin;
}

function summary(times: readonly number[]): string {
  const sorted = times.toSorted((left, right) => left - right);
  const at = (share: number): string => sorted[Math.floor((sorted.length - 1) * share)]!.toFixed(1);
  return `median ${at(0.5)} ms, 95 % ${at(0.95)} ms, least ${at(0)} ms`;
}

/**
 * Removes a member from a service and adds it again. Each time includes the call to the other
 * process.
 */
async function measureChanges(agent: RemoteProcess, member: Member): Promise<string> {
  const times: number[] = [];
  for (let round = 0; round < 200; round += 1) {
    const put = [{ ...member, ready: round % 2 === 1 }];
    times.push(await time(() => agent.call("apply", { members: { put } })));
  }
  return summary(times);
}

async function measureLargeState(lab: Lab): Promise<void> {
  const agent = lab.agents[1]!;
  const state = largeState(lab);
  const [member] = state.members;
  const small = {
    ...state,
    members: state.members.slice(0, 1),
    services: state.services.slice(0, 1),
  };
  console.log(
    "create the first network:",
    summary([await time(() => agent.call("replaceAll", small))]),
  );
  console.log("add or remove a member, 1 service:", await measureChanges(agent, member!));
  const others = [3, 4, 5, 6, 7].map((id) => lab.networkOn(1, id));
  const times: number[] = [];
  for (const other of others) {
    times.push(await time(() => agent.call("apply", { networks: { put: [other] } })));
  }
  console.log("create another network:", summary(times));
  const remove = others.map(({ id }) => id);
  await agent.call("apply", { networks: { remove } });
  await agent.call("longestPause");
  const what = `${SERVICES} services with ${TASKS} tasks`;
  console.log(
    `${what}, from nothing:`,
    summary([await time(() => agent.call("replaceAll", state))]),
  );
  console.log("  longest pause:", await agent.call("longestPause"), "ms");
  console.log(`add or remove a member, ${what}:`, await measureChanges(agent, member!));
  console.log("  longest pause:", await agent.call("longestPause"), "ms");
  console.log(
    `compare with the kernel, ${what}:`,
    summary([await time(() => agent.call("compare"))]),
  );
  console.log("  longest pause:", await agent.call("longestPause"), "ms");
  await agent.call("replaceAll", { networks: [], members: [], services: [] });
}

/** Two hosts with a member each. Only the second member belongs to the service. */
async function measureTraffic(lab: Lab): Promise<void> {
  const members: RemoteProcess[] = [];
  for (const number of [1, 2]) {
    const task = {
      id: "iperf",
      host: number === 2 ? undefined : lab.hosts[1]!.address,
      addresses: [{ networkId: "1", address: "10.20.1.12" }],
      names: [],
      serviceId: "iperf",
      ready: true,
    };
    const other = { ...task, id: "other", addresses: [{ networkId: "1", address: "10.20.1.11" }] };
    const first = {
      ...other,
      host: number === 1 ? undefined : lab.hosts[0]!.address,
      ready: false,
    };
    const port = {
      protocol: "tcp",
      publishedPort: 8080,
      targetPort: 5201,
      networkId: "1",
    } as const;
    await lab.agents[number]!.call("replaceAll", {
      networks: [lab.networkOn(number, 1)],
      members: [task, first, ...lab.otherHosts(number, [1])],
      services: [
        {
          id: "iperf",
          addresses: [{ networkId: "1", virtualIp: "10.20.1.5", names: ["iperf"] }],
          ports: [port],
        },
      ],
    });
    members[number] = await lab.startMember(number, "m", { 1: `10.20.1.1${number}` });
  }
  const inside = (number: number, argv: string[]) => lab.runInside(number, members[number]!, argv);
  const onHost = (number: number, argv: string[]) => lab.hosts[number - 1]!.run(argv);
  const namespace = `--net=/proc/${members[2]!.pid}/ns/net`;
  const servers = [
    ["nsenter", namespace, "iperf3", "--server", "--forceflush"],
    ["iperf3", "--server", "--forceflush", "--port", "5202"],
  ].map((argv) => {
    const [file, ...args] = lab.hosts[1]!.command(argv);
    return spawn(file, args, { stdio: ["ignore", "pipe", "inherit"] });
  });
  // Its first line of output means that it is listening.
  await Promise.all(servers.map(({ stdout }) => once(stdout, "data")));
  for (const { stdout } of servers) stdout.resume();
  const paths: readonly [string, typeof inside, string, number][] = [
    ["host to host", onHost, lab.hosts[1]!.address, 5202],
    ["member to member", inside, "10.20.1.12", 5201],
    ["member to virtual IP", inside, "10.20.1.5", 5201],
    ["host to its published port", onHost, lab.hosts[0]!.address, 8080],
  ];
  for (const [name, run, address, port] of paths) {
    const rates: number[] = [];
    for (let round = 0; round < 3; round += 1) {
      rates.push(await measureRate((argv) => run(1, argv), address, port));
    }
    const roundTrip = await measureRoundTrip((argv) => run(1, argv), address);
    const [, median] = rates.sort((left, right) => left - right);
    console.log(`${name}: ${median!.toFixed(1)} Gbit/s, round trip ${roundTrip} ms`);
  }
  for (const server of servers) server.kill();
}

const lab = await createLab(2);
try {
  await measureLargeState(lab);
  await measureTraffic(lab);
} finally {
  await lab.close();
}
