import type { StackChangeJson, StackOutageJson } from "@waggle/client";

const START_FIRST = "`deploy.update_config.order: start-first`";
const SHARING = `set ${START_FIRST} if two tasks can share it (databases cannot)`;

/**
 * Says that a service is unavailable during its update, why, and how to avoid that.
 * @param shared - Advice that the plan gives elsewhere.
 */
export function outageLines(outage: StackOutageJson, shared?: SharedAdvice): string[] {
  if (outage.IsWorker === true) return ["the old task stops first, since it serves no port"];
  const { HoldMs: holdMs = 0 } = outage;
  const held = holdMs > 0 ? `; routes hold requests for up to ${Math.round(holdMs / 1_000)} s` : "";
  const [reason, advice] = wordsOf(outage);
  return [
    `unavailable while it restarts (${reason})${held}`,
    ...(advice === undefined || shared?.has(advice) ? [] : [`to avoid that, ${advice}`]),
  ];
}

/** The advice that applies to several services, each with their names. */
export type SharedAdvice = ReadonlyMap<string, readonly string[]>;

export function sharedAdviceOf(changes: readonly StackChangeJson[]): SharedAdvice {
  const names = new Map<string, string[]>();
  for (const { Name: name, Outage: outage } of changes) {
    const [, advice] = outage && outage.IsWorker !== true ? wordsOf(outage) : [];
    if (advice !== undefined) names.getOrInsert(advice, []).push(name);
  }
  return new Map([...names].filter(([, services]) => services.length > 1));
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
