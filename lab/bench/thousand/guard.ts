import { freemem } from "node:os";
import { watchInterrupts } from "../../support/interrupt.ts";
import type { CrowdedSwarm } from "./swarm.ts";

/** With less available memory, the kernel evicts the programs' code, and the machine stalls. */
const AVAILABLE_BYTES_MIN = 600e6;
const CHECK_MS = 500;

export function availableMemory(): string {
  return `${(freemem() / 1e9).toFixed(1)} GB available`;
}

/** Rejects at Ctrl-C, when a crowd ends by itself, or before the machine runs out of memory. */
export async function guard(swarm: CrowdedSwarm, opened: AsyncDisposableStack): Promise<never> {
  const interrupted = await watchInterrupts();
  return new Promise((_resolve, reject) => {
    interrupted.addEventListener("abort", () => reject(new Error("interrupted")));
    const timer = setInterval(() => {
      for (const { host, process } of swarm.crowds) {
        const end = process.signalCode ?? process.exitCode;
        if (end !== null) reject(new Error(`the crowd ${host.name} has ended with ${end}`));
      }
      if (freemem() >= AVAILABLE_BYTES_MIN) return;
      reject(new Error(`only ${availableMemory()}: use fewer --agents, --replicas or --computing`));
      for (const { process } of swarm.crowds) process.kill("SIGKILL");
    }, CHECK_MS);
    opened.defer(() => clearInterval(timer));
  });
}
