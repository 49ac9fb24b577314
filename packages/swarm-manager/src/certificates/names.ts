/** Reserved by RFC 6761, RFC 6762, RFC 8375 and ICANN; `lan` by custom. */
const PRIVATE_NAME = /\.(localhost|local|internal|lan|home\.arpa|test|example|invalid)$/;

/** Whether no public authority serves the name: a reserved name, a single label, or an IP address. */
export function isPrivateName(host: string): boolean {
  return (
    !host.includes(".") || host === "home.arpa" || PRIVATE_NAME.test(host) || /\.\d+$/.test(host)
  );
}
