import type { Finding } from "@waggle/node/host";
import { runProgram } from "@waggle/node/maintenance";
import { reportOn } from "./report.ts";

/** The programs of overlay networks, and the Debian package of each. */
const PACKAGES = {
  ip: "iproute2",
  bridge: "iproute2",
  nft: "nftables",
  iptables: "iptables",
  conntrack: "conntrack",
};

/** Finds the programs that a node of root on Linux misses. */
export async function checkPrograms(run: typeof runProgram = runProgram): Promise<Finding[]> {
  const missing: [program: string, debianPackage: string][] = [];
  for (const entry of Object.entries(PACKAGES))
    await run(entry[0], ["-V"]).catch(() => missing.push(entry));
  if (missing.length === 0) return [];
  const names = missing.map(([program]) => program).join(", ");
  const packages = new Set(missing.map(([, debianPackage]) => debianPackage));
  const message = `overlay networks and published ports need these missing programs: ${names}`;
  return [reportOn("programs").warning(message, `apt-get install ${[...packages].join(" ")}`)];
}
