import { macOf } from "../core/ipv4.ts";
import type { Link } from "../core/read-links.ts";
import { PINNED_GROUP } from "../core/table-bridge.ts";
import { HostNetworkError } from "../errors.ts";
import type { HostSystem } from "../system.ts";
import type { MemberNamespace } from "../types.ts";
import { listLinks } from "./underlay.ts";

/**
 * Ties a member's MAC address to its port of the bridge. Otherwise the bridge would send its frames
 * to any port that uses this address as a source. The port then needs no frames for unknown
 * addresses. The kernel removes all of this together with the port.
 * @throws HostNetworkError `unsupported`.
 */
export async function pinMember(
  system: HostSystem,
  { address, namespace }: MemberNamespace,
  bridge: string,
): Promise<void> {
  const failure = (cause: string): HostNetworkError =>
    new HostNetworkError("unsupported", `cannot pin ${address} to its port: ${cause}`);
  const run = async (program: string, args: readonly string[], input?: string): Promise<string> => {
    const { exitCode, output, errors } = await system.run(program, args, input);
    if (exitCode !== 0) throw failure(errors.trim());
    return output;
  };
  const mac = macOf(address);
  const inside = await run("nsenter", [`--net=${namespace}`, "ip", "-j", "link", "show"]);
  const own = (JSON.parse(inside) as Link[]).find((link) => link.address === mac);
  const ports = await listLinks(system, "-j", "link", "show", "master", bridge);
  const port = own && ports.find(({ ifindex }) => ifindex === own.link_index)?.ifname;
  if (port === undefined) throw failure(`it has no interface in the bridge ${bridge}`);
  await run("bridge", ["fdb", "replace", mac, "dev", port, "master", "static", "sticky"]);
  const settings = ["group", PINNED_GROUP, "type", "bridge_slave", "flood", "off"];
  await run("ip", ["link", "set", "dev", port, ...settings]);
}
