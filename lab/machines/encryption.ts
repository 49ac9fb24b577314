// Compares a plain network with both kinds of WireGuard.
import { readFile } from "node:fs/promises";
import {
  deployServer,
  describeStream,
  measureStream,
  type Pair,
} from "../bench/encryption/stream.ts";
import { output, until } from "./run.ts";
import { untilOn } from "./shop.ts";
import { machineOf, type Site, ssh } from "./site.ts";

const ROUNDS = 3;
const MACHINES = ["m1", "m2"];
const TICKS_PER_SECOND = 100;
const BLOCKED_MODULE = "/etc/modprobe.d/no-wireguard.conf";
/** The node notices that, and creates the device again. */
const DELETE_DEVICE = "ip link del $(ip -brief link | grep -o '^wgle-[^ ]*')";

/** Prints what a TCP stream from m1 to m2 costs. The swarm is as before afterwards. */
export async function compareEncryption(site: Site): Promise<void> {
  const pair: Pair = {
    receiver: "m2",
    // Emulated managers are so slow that they often lose their leader. Each command is idempotent.
    cli: async (env, args) => {
      let text = "";
      await until(`swarm-node ${args.join(" ")}`, async () => {
        text = await output([...site.laptop, "env", ...env, "swarm-node", ...args]);
        return true;
      });
      return text;
    },
    onSender: (argv) => ssh(site, "m1", argv.join(" ")),
    watchCpu: async () => {
      const before = await readCpuSeconds(site);
      return async () => (await readCpuSeconds(site)) - before;
    },
  };
  const measure = async (what: string, address: string): Promise<void> => {
    await untilOn(site, "m1", `iperf3 --connect-timeout 3000 -n 1 -c ${address}`);
    console.log(describeStream(what, await measureStream(pair, address, ROUNDS)));
  };
  const useDevices = async (type: "tun" | "wireguard", change: string): Promise<void> => {
    for (const name of MACHINES) {
      await ssh(site, name, change);
      await untilOn(site, name, `ip link show up type ${type} | grep wgle-`);
    }
  };
  const encrypted = await deployServer(pair, "encrypted");
  await measure("plain network", await deployServer(pair, "plain"));
  await measure("the kernel's WireGuard", encrypted);
  const block = `echo 'install wireguard /bin/false' >${BLOCKED_MODULE}; rmmod wireguard`;
  await useDevices("tun", block);
  await measure("wireguard-go", encrypted);
  await useDevices("wireguard", `rm ${BLOCKED_MODULE}; ${DELETE_DEVICE}`);
  // The plain network becomes encrypted here, with the kernel's WireGuard and under ufw.
  await pair.cli([], ["update", "--encrypt-networks"]);
  for (const stack of ["plain", "encrypted"]) await pair.cli([], ["stack", "rm", "--yes", stack]);
}

/** The CPU time of the emulators, which does not depend on the other load of this machine. */
async function readCpuSeconds(site: Site): Promise<number> {
  let ticks = 0;
  for (const name of MACHINES) {
    const pid = await output(["pgrep", "-f", `unix:${machineOf(site, name).monitor}`]);
    const fields = (await readFile(`/proc/${pid}/stat`, "utf8")).split(" ");
    ticks += Number(fields[13]) + Number(fields[14]);
  }
  return ticks / TICKS_PER_SECOND;
}
