import type { Client, FindingJson, NodeJson } from "@waggle/client";
import { waitFor } from "@waggle/client/internal";
import { DRAIN_WAIT_MS } from "../limits.ts";
import { type Session, withProgress } from "../session.ts";

/**
 * Waits while the managers move recovery points off a drained node, as long as they make progress.
 * Warns about other data left behind. Resolves to the remaining recovery points, one line each.
 */
export async function awaitPoints(
  client: Pick<Client, "nodes">,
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

  return [
    ...withCause("points-stay").map(lineOf),
    ...withCause("points-moving").map(
      ({ Text }) => `${Text} That has not ended yet. Run this command again to keep waiting.`,
    ),
  ];
}

function lineOf({ Text, Advice }: FindingJson): string {
  return [Text, ...Advice].join(" ");
}
