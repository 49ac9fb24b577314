import type { StackOutageJson } from "@waggle/client";

const START_FIRST = "`deploy.update_config.order: start-first`";
const SHARING = `set ${START_FIRST} if two tasks can share it (databases cannot)`;

/** Says that a service is unavailable during its update, why, and how to avoid that. */
export function outageLines(outage: StackOutageJson): string[] {
  const { HoldMs: holdMs = 0 } = outage;
  const held = holdMs > 0 ? `; routes hold requests for up to ${Math.round(holdMs / 1_000)} s` : "";
  const [reason, advice] = wordsOf(outage);
  return [
    `unavailable while it restarts (${reason})${held}`,
    ...(advice === undefined ? [] : [`to avoid that, ${advice}`]),
  ];
}

function wordsOf({
  Cause,
  Subject = "",
  NeedsHost,
}: StackOutageJson): [reason: string, advice?: string | undefined] {
  switch (Cause) {
    case "volume":
      return [`it has the volume ${Subject}`, SHARING];
    case "path":
      return [`it writes to ${Subject}`, SHARING];
    case "device":
      return ["it has a device", `set ${START_FIRST} if two tasks can share it`];
    case "port":
      return [
        Subject === "" ? "it uses the network of its host" : `it has port ${Subject} of its host`,
        NeedsHost === true
          ? undefined
          : "run a second replica on another node; or, if the service is public, use a route or a port in mode `ingress`",
      ];
    case "order":
      return ["its update order is stop-first", `set ${START_FIRST}`];
    case "recreated":
      return ["the service is created again"];
  }
}
