import { exactTimeText } from "../rules/exact-time.ts";
import { offsiteOf, offsiteProblem } from "../rules/offsite.ts";
import { type ExplainContext, info, problem } from "./context.ts";
import type { Finding } from "./explanation.ts";

const PROBLEMS = {
  paused: {
    text: "Off-site backups are paused, because this swarm was restored.",
    advice: [
      "If it replaces the original swarm: `swarm-node offsite resume`.",
      "If it is a copy: `swarm-node offsite rm`.",
    ],
  },
  failed: {
    text: "The last off-site backup has failed.",
    advice: ["The leader tries again. To try now: `swarm-node offsite run`."],
  },
  late: {
    text: "The off-site backup is late.",
    advice: ["See its progress with `swarm-node offsite status`, and check the leader's clock."],
  },
  partial: {
    text: "The last off-site backup is partial.",
    advice: ["Fix the volumes that it lacks, and run `swarm-node offsite run`."],
  },
};

/** The status of off-site backups. Empty if no bucket is set. */
export function offsiteFindings({ view, nowMs }: ExplainContext): Finding[] {
  const offsite = offsiteOf(view);
  if (offsite === undefined) return [];
  const { backups, failure, omissions } = offsite;
  const complete = backups.findLast(({ isPartial }) => !isPartial);
  const last = complete
    ? `The last complete off-site backup is from ${exactTimeText(complete.atMs)}.`
    : "The swarm has made no complete off-site backup yet.";
  const kind = offsiteProblem(offsite, nowMs);
  if (kind === undefined) return [info("offsite-backup", last)];
  const { text, advice } = PROBLEMS[kind];
  const details = failure ? [failure.message] : omissions.map((line) => `lacks ${line}`);
  return [problem("offsite-backup", `${text} ${last}`, { details, advice })];
}
