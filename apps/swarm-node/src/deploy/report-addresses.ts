import { repeatWhileDown } from "@waggle/deploy/internal";
import { type AddressReport, describeAddresses, type StackIo } from "./addresses.ts";
import { printRoutes } from "./routes.ts";
import { Visitor } from "./visitor.ts";

/** Tries the ports and routes of a stack from this machine, and prints them with their warnings. */
export async function reportAddresses(io: StackIo, stack: string): Promise<AddressReport> {
  const visitor = new Visitor(io.env);
  const ports = await repeatWhileDown(io, () => describeAddresses(io.client, stack, visitor));
  io.out(ports.text);
  const routes = await printRoutes(io, stack, ports, visitor);
  io.err(visitor.renderWarnings());
  return {
    addresses: [...ports.addresses, ...routes.addresses],
    silent: [...new Set([...ports.silent, ...routes.silent])],
  };
}
