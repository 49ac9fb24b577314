import { randomUUID } from "node:crypto";
import { mkdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createNetworkLab,
  createTestNode,
  killLeftTasks,
  labHost,
  type LocalNode,
  type RunningCommand,
  startCommand,
} from "@waggle/local-swarm/testing";
import { beforeAll } from "vitest";

/** A node with default addresses in its own network namespace. */
export interface Machine extends LocalNode {
  /** `host:port` */
  readonly address: string;
  /** Starts a program on this machine. */
  run(...words: string[]): RunningCommand;
}

/** Creates machines for the tests of one file. */
export function createMachines<const Name extends string>(
  names: readonly Name[],
): Record<Name, Machine> & { readonly directory: string } {
  const directory = join(tmpdir(), `waggle-security-${randomUUID().slice(0, 8)}`);
  const machines = names.map((name, index): Machine => {
    const { launcher, listenAddress: address } = labHost(index);
    const node = createTestNode({
      name,
      directory,
      launcher,
      listenAddress: "",
      engine: "none",
      logLevel: "debug",
    });
    const run = (...words: string[]) =>
      startCommand(launcher[0]!, [...launcher.slice(1), ...words], { timeoutMs: 180_000 });
    return Object.assign(node, { address, run });
  });
  beforeAll(() => {
    mkdirSync(directory, { mode: 0o700 });
    const lab = createNetworkLab(names.length);
    return async () => {
      await Promise.all(machines.map((machine) => machine.stop()));
      killLeftTasks(directory);
      lab.remove();
      rmSync(directory, { recursive: true, force: true });
    };
  });
  const byName = Object.fromEntries(machines.map((machine) => [machine.name, machine]));
  return { ...(byName as Record<Name, Machine>), directory };
}
