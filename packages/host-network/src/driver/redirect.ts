import { HostNetworkError } from "../errors.ts";
import type { HostSystem } from "../system.ts";
import type { MemberNamespace } from "../types.ts";

const TABLE = "waggle_redirect";

/**
 * Redirects TCP connections from one address of a member to another of its addresses. UDP is left
 * alone: a server that listens on all addresses would respond from the first one, which the
 * translation does not expect.
 * @throws HostNetworkError `unsupported`.
 */
export async function redirectInside(
  system: HostSystem,
  { address, namespace }: MemberNamespace,
  target: string,
): Promise<void> {
  const rules = `
table ip ${TABLE}
delete table ip ${TABLE}
table ip ${TABLE} {
  chain prerouting {
    type nat hook prerouting priority -90;
    ip daddr ${address} meta l4proto tcp dnat to ${target}
  }
}
`;
  const { exitCode, errors } = await system.run(
    "nsenter",
    [`--net=${namespace}`, "nft", "-f", "-"],
    rules,
  );
  if (exitCode === 0) return;
  throw new HostNetworkError(
    "unsupported",
    `cannot redirect ${address} to ${target}: ${errors.trim()}`,
  );
}
