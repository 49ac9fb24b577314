export { formSwarm, type LocalNode } from "../index.ts";
export { BASELINE, buildBaseline } from "./baseline.ts";
export { createDocker, type Docker, lines } from "./docker-cli.ts";
export {
  isWorkingManager,
  killLeftTasks,
  LISTEN_ADDRESS,
  NODE_USER,
  processSpec,
  SLEEPER,
  startDashboardSwarm,
  startSwarm,
  type TestSwarm,
} from "./harness.ts";
export { HostSwarm } from "./host-swarm.ts";
export { findLeftovers, readTraces, type Traces } from "./host-traces.ts";
export { createLaptop, type Laptop } from "./laptop.ts";
export { createNetworkLab, labHost } from "./network-lab.ts";
export { type Machine, type Orchestrator, type SwarmNode, WAGGLE } from "./orchestrator.ts";
export { askUdp, createRootlessNode, get, NAME_SERVER, untilAnswers } from "./rootless.ts";
export { type CommandResult, type RunningCommand, startCommand } from "./run-command.ts";
export { loadShopImages, missingForShop } from "./shop-images.ts";
export { Shop, type ShopTask } from "./shop.ts";
export { createTestNode, installProgram, swarmNodeProgram } from "./test-node.ts";
export { waitUntil } from "./wait-until.ts";
export { foldersInMemory, forgetBoot } from "./reboot.ts";
