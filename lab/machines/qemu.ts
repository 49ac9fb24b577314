import { existsSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import type { Host } from "@waggle/test-hosts";
import { BUILT } from "./folders.ts";
import type { Argv } from "./run.ts";

/** A machine, whether it is on or off. */
export interface Machine {
  readonly name: string;
  readonly powerOn: Argv;
  /** The socket of QEMU's monitor. */
  readonly monitor: string;
  /** The file with all that its console has shown. */
  readonly log: string;
}

/** The machine takes the place of its test host on the switch. */
const CABLE = `address flush dev eth0
tuntap add tap0 mode tap
link add cable up type bridge
link set eth0 master cable
link set tap0 master cable up
`;

/**
 * Without random addresses, QEMU can use the code again that it has translated for an earlier
 * process.
 */
const FAST =
  "norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests nowatchdog no_timer_check tsc=reliable";

/** Gives a machine the name and address of this host, and a new disk. */
export async function createMachine(
  host: Host,
  { gateway, hasSeLinux }: { readonly gateway: string; readonly hasSeLinux: boolean },
): Promise<Machine> {
  const { name, address, directory } = host;
  const disk = join(directory, "disk");
  const monitor = join(directory, "monitor");
  const log = join(directory, "console.log");
  await host.run(["ip", "-batch", "-"], { input: CABLE });
  await host.run([
    "qemu-img",
    "create",
    "-f",
    "qcow2",
    "-F",
    "raw",
    "-b",
    join(BUILT, "disk"),
    disk,
  ]);
  const kernelArguments = [
    `root=/dev/vda console=ttyS0 loglevel=4 systemd.show_status=error net.ifnames=0 ${FAST}`,
    `systemd.hostname=${name} ip=${address}::${gateway}:255.255.255.0::eth0:none`,
    `security=${hasSeLinux ? "selinux" : "apparmor"}`,
  ];
  const mac = `52:54:00:00:00:${Number(address.split(".")[3]).toString(16).padStart(2, "0")}`;
  const powerOn = host.command([
    ...["qemu-system-x86_64", "-daemonize", "-nodefaults", "-display", "none"],
    ...["-accel", "tcg", "-cpu", "Nehalem", "-m", "2048", "-device", "virtio-rng-pci"],
    // If there can be only one processor, QEMU 7 leaves out memory barriers, and a machine may wait
    // for its disk for ever.
    ...["-smp", "1,maxcpus=2"],
    ...["-kernel", join(BUILT, "kernel"), "-initrd", join(BUILT, "initrd")],
    ...["-append", kernelArguments.join(" ")],
    ...["-drive", `file=${disk},if=virtio,cache=unsafe`],
    ...["-netdev", "tap,id=cable,ifname=tap0,script=no,downscript=no"],
    ...["-device", `virtio-net-pci,netdev=cable,mac=${mac},romfile=`],
    ...["-chardev", `file,id=log,path=${log},append=on`, "-serial", "chardev:log"],
    ...["-monitor", `unix:${monitor},server,nowait`],
  ]);
  return { name, powerOn, monitor, log };
}

/** Ends QEMU at once. The machine loses all that its kernel has not written to the disk. */
export async function cutPower({ name, monitor }: Machine): Promise<void> {
  if (!existsSync(monitor)) throw new Error(`${name} is off already`);
  const socket = connect(monitor);
  socket.write("quit\n");
  await finished(socket.resume());
}
