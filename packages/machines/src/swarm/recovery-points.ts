import type { Client, FindingJson, NodeJson } from "@waggle/client";
import { waitFor } from "@waggle/client/internal";
import { DRAIN_WAIT_MS } from "../limits.ts";
import { type Session, withProgress } from "../session.ts";
import { listVolumes } from "./former-nodes.ts";

/**
 * Waits while the managers move recovery points off a drained node, as long as they make progress.
 * Warns about other data left behind. Resolves to the remaining recovery points, one line each.
 */
export async function awaitPoints(
  client: Pick<Client, "nodes" | "volumes">,
  node: NodeJson,
  session: Pick<Session, "say" | "signal">,
): Promise<string[]> {
  let { Findings: findings } = await client.nodes.explain(node.ID);
  const withCause = (cause: string): FindingJson[] =>
    findings.filter(({ Cause }) => Cause === cause);
  const progress = (): string =>
    withCause("points-moving")
      .flatMap(({ Details }) => Details)
      .join("; ");
  for (const finding of withCause("data-stay")) session.say(`Warning: ${lineOf(finding)}`);
  for (const { Text } of withCause("points-moving")) session.say(Text);

  const follow = async (): Promise<void> => {
    while (withCause("points-moving").length > 0) {
      const before = progress();
      const hasAdvanced = await waitFor(
        { signal: session.signal, timeoutMs: DRAIN_WAIT_MS },
        async () => {
          ({ Findings: findings } = await client.nodes.explain(node.ID));
          return progress() !== before || undefined;
        },
      );
      if (hasAdvanced === undefined) return;
    }
  };
  await withProgress(session, () => `points in time: ${progress()}`, follow());

  const lines = [
    ...withCause("points-stay").map(lineOf),
    ...withCause("points-moving").map(
      ({ Text }) => `${Text} That has not ended yet. Run this command again to keep waiting.`,
    ),
  ];
  return lines.length > 0 ? lines : findPoints(client, node);
}

/**
 * Finds the recovery points on a node. Managers of earlier releases neither move nor report them.
 */
async function findPoints(client: Pick<Client, "volumes">, { ID }: NodeJson): Promise<string[]> {
  return (await listVolumes(client))
    .filter(
      ({ Standby, OtherStores = [] }) =>
        Standby?.Points?.Node.ID === ID ||
        OtherStores.some(({ Node, Until }) => Node.ID === ID && Until !== undefined),
    )
    .map(
      ({ Name }) =>
        `It has points in time of the volume ${Name}. They move only if all managers run Waggle 0.18.0 or later.`,
    );
}

function lineOf({ Text, Advice }: FindingJson): string {
  return [Text, ...Advice].join(" ");
}
