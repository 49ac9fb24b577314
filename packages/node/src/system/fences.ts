import { macOf, volumeId } from "@waggle/swarm-state/internal";
import type { Fence, FencePort } from "../base/platform.ts";
import { runProgram } from "../protocols/doctor/run-program.ts";

const TABLE = "bridge waggle_fence";

/**
 * Fences in nftables. Each frame of a task enters a bridge of the host, whatever its destination. A
 * timer is a set element with a timeout.
 * @param nft Runs a script as one transaction.
 */
export function createNftablesFences(
  nft: (script: string) => Promise<unknown> = (script) => runProgram("nft", ["-f", "-"], script),
): FencePort {
  const run = async (commands: readonly string[]): Promise<void> => {
    // A reload of the firewall may have deleted the table.
    const table = [`add table ${TABLE}`, `add set ${TABLE} timers { type mark; flags timeout; }`];
    await nft(`${[...table, ...commands].join("\n")}\n`);
  };
  return {
    startTimer: (id, durationMs) =>
      run([`add element ${TABLE} timers { ${id} timeout ${durationMs}ms }`]),
    apply: (fences, removed) =>
      run([...removed.flatMap(removalCommands), ...fences.flatMap(fenceCommands)]),
    clear: () => run([`delete table ${TABLE}`]),
  };
}

/** Each fence has its own base chain, so a task with two volumes needs both leases. */
function fenceCommands({ volume, addresses, timer }: Fence): string[] {
  const { fence, lease } = chainsOf(volume);
  const commands = [
    `add chain ${TABLE} ${lease}`,
    `add chain ${TABLE} ${fence} { type filter hook prerouting priority -400; }`,
    `flush chain ${TABLE} ${fence}`,
  ];
  for (const mac of addresses.map(macOf)) {
    const rule = `add rule ${TABLE} ${fence} ether saddr ${mac}`;
    commands.push(`${rule} jump ${lease}`, `${rule} drop`);
  }
  if (timer !== "unchanged") commands.push(`flush chain ${TABLE} ${lease}`);
  // nft cannot look up a constant, so the rule computes it from the mark, which stays as it is.
  if (typeof timer === "number") {
    commands.push(`add rule ${TABLE} ${lease} meta mark & 0 | ${timer} == @timers accept`);
  }
  return commands;
}

/** Only chains that exist and are empty can be deleted. */
function removalCommands(volume: string): string[] {
  return [
    ...fenceCommands({ volume, addresses: [], timer: "closed" }),
    ...Object.values(chainsOf(volume)).map((chain) => `delete chain ${TABLE} ${chain}`),
  ];
}

function chainsOf(volume: string): { fence: string; lease: string } {
  const id = volumeId(volume);
  return { fence: `fence_${id}`, lease: `lease_${id}` };
}
