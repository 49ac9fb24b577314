import { repeatWhileDown } from "@waggle/deploy/internal";
import { type AddressReport, describeAddresses, type StackIo } from "./addresses.ts";
import { maskStored } from "./masking.ts";
import { printRoutes } from "./routes.ts";
import { describeServerErrors } from "./server-errors.ts";
import { AddressProber } from "./address-prober.ts";

/** Tries the ports and routes of a stack from this machine, and prints them with their warnings. */
export async function reportAddresses(io: StackIo, stack: string): Promise<AddressReport> {
  const prober = new AddressProber(io.env, (text) =>
    repeatWhileDown(io, () => maskStored(io.client, stack, text)),
  );
  const ports = await repeatWhileDown(io, () => describeAddresses(io.client, stack, prober));
  io.out(ports.text);
  const routes = await printRoutes(io, stack, ports, prober);
  io.err(prober.renderWarnings());
  const addresses = [...ports.addresses, ...routes.addresses];
  io.err(await describeServerErrors(io.client, addresses));
  return { addresses, silent: [...new Set([...ports.silent, ...routes.silent])] };
}
