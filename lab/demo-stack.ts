// `npm run demo:stack`: deploys examples/shop on five hosts with Docker Engines, crashes a host,
// updates a service, and removes everything.
//   npm run demo:stack [-- --keep]    with --keep, the swarm runs until Ctrl-C
import { once } from "node:events";
import { parseArgs } from "node:util";
import { HostSwarm, loadShopImages, missingForShop, Shop } from "@waggle/local-swarm/testing";
import { messageOf } from "@waggle/node/internal";
import { Narrator } from "./demo-stack/narrator.ts";
import {
  deployAndOrder,
  crashDatabaseHost,
  readAllTraces,
  removeStack,
  updateApi,
} from "./demo-stack/tour.ts";
import { parseOrExit } from "./support/arguments.ts";
import { watchInterrupts } from "./support/interrupt.ts";

const narrator = new Narrator((text) => process.stdout.write(text));

async function run(keep: boolean, signal: AbortSignal): Promise<void> {
  narrator.say(
    "Five hosts on this machine. Each has its own network and Docker Engine. They cannot reach other networks.",
  );
  const swarm = await narrator.step("Creating the hosts", () =>
    HostSwarm.create({ managers: 3, workers: 2 }),
  );
  try {
    await tour(swarm, keep, signal);
  } finally {
    await narrator.step("Removing the hosts and everything on them", () =>
      // A second Ctrl-C ends the programs that remove the hosts, but not this process, which then
      // tries again.
      swarm.close().catch(() => swarm.close()),
    );
  }
}

async function tour(swarm: HostSwarm, keep: boolean, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  await narrator.step(
    "The hosts cannot reach a registry. Building the images nginx:1-alpine, redis:7-alpine and node:26-alpine\n" +
      "  from nginx, Redis and Node.js of this machine",
    () => loadShopImages(swarm.hosts),
  );
  signal.throwIfAborted();
  await narrator.step("Creating a swarm: h1, h2 and h3 are managers, h4 and h5 are workers", () =>
    swarm.start(),
  );
  signal.throwIfAborted();
  const before = await readAllTraces(swarm);
  const shop = await Shop.create({ swarm, directory: swarm.hosts.all[0]!.directory, signal });
  const parts = { swarm, shop, narrator, signal };
  const order = await deployAndOrder(parts);
  await crashDatabaseHost(parts, order);
  await updateApi(parts);
  if (keep) {
    narrator.say(...instructions(swarm));
    if (!signal.aborted) await once(signal, "abort");
  } else {
    await removeStack(parts, before);
  }
}

function instructions(swarm: HostSwarm): string[] {
  const { host, node } = swarm.machines[0]!;
  return [
    "",
    "The swarm runs until Ctrl-C. Try this in another terminal, as root:",
    "",
    `  export DOCKER_HOST=unix://${node.socketPath}`,
    "  docker stack ps shop",
    `  ${host.command(["curl", `http://${host.address}:8080/`]).join(" ")}`,
  ];
}

const { values: options } = parseOrExit("usage: npm run demo:stack [-- --keep]", () =>
  parseArgs({ options: { keep: { type: "boolean", default: false } } }),
);
// Some shells of root do not have these folders in their PATH, but `ip` and others are there.
process.env["PATH"] = `${process.env["PATH"] ?? ""}:/usr/sbin:/sbin`;
const missing = missingForShop();
if (missing !== undefined) {
  console.error(`waggle: the demo cannot run here: ${missing}`);
  console.error("The programs must only be installed. They need not run as services.");
  process.exitCode = 1;
} else {
  const interrupted = await watchInterrupts();
  try {
    await run(options.keep, interrupted);
    narrator.end();
  } catch (error) {
    if (interrupted.aborted) process.exitCode = 130;
    else {
      console.error(`\nwaggle: ${messageOf(error)}`);
      process.exitCode = 1;
    }
  }
}
