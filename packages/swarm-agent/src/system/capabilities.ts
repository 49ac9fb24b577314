import { readKernelFile } from "./files.ts";

/** The kernel's numbers of capabilities. */
const CAPABILITIES = { net_bind_service: 10n, sys_admin: 21n } as const;

/** Whether this process has the capability. Root in a container lacks most. */
export async function hasCapability(name: keyof typeof CAPABILITIES): Promise<boolean> {
  const status = await readKernelFile("/proc/self/status");
  const effective = /^CapEff:\s*([\da-f]+)$/m.exec(status)?.[1] ?? "0";
  return ((BigInt(`0x${effective}`) >> CAPABILITIES[name]) & 1n) === 1n;
}
