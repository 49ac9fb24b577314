// The volumes that the next off-site backup could not save for lack of disk space.
import type { Service, SpaceShortage, View } from "@waggle/swarm-state";
import { consumersOf } from "../planner/volumes/pins.ts";
import { abbreviateList, namedNode, sizeText } from "../rules/format.ts";
import { NAMED_VOLUMES_MAX } from "../rules/limits.ts";
import { offsiteOf } from "../rules/offsite.ts";
import { problem, type TopicFinding } from "./context.ts";
import type { Finding } from "./explanation.ts";

const ADVICE = [
  "Free disk space (`swarm-node df` shows what uses it), or add a node that has enough.",
  "Or keep a standby copy (`x-standby`), which backups save while it is fresh.",
  "If the files are not a database, `swarm-node offsite update --as-is-add VOLUME` reads them without a copy.",
];

/** One finding for each group of volumes. */
export function shortageFindings(view: View): TopicFinding[] {
  return shortagesOf(view).map((shortage) => ({
    topic: `space-${shortage.volumes[0] ?? ""}`,
    finding: findingOf(view, shortage),
    causeCodes: [],
  }));
}

/** The findings for the volumes of one service. */
export function explainServiceShortages(view: View, { id }: Service): Finding[] {
  const isMounted = (name: string): boolean =>
    consumersOf(view, name).some(({ serviceId }) => serviceId === id);
  return shortagesOf(view)
    .filter(({ volumes }) => volumes.some(isMounted))
    .map((shortage) => findingOf(view, shortage));
}

/** One line for each group of volumes, with the advice. */
export function shortageWarnings(view: View): string[] {
  return shortagesOf(view).map((shortage) => [textOf(view, shortage), ...ADVICE].join(" "));
}

function shortagesOf(view: View): readonly SpaceShortage[] {
  const { isPaused = true, shortages = [] } = offsiteOf(view) ?? {};
  return isPaused ? [] : shortages;
}

function findingOf(view: View, shortage: SpaceShortage): Finding {
  const related = [namedNode(view, shortage.nodeId)];
  return problem("offsite-backup", textOf(view, shortage), { advice: ADVICE, related });
}

function textOf(view: View, { nodeId, volumes, bytes, freeBytes }: SpaceShortage): string {
  const names = abbreviateList(volumes, NAMED_VOLUMES_MAX, (name) => name);
  return (
    `Off-site backups lack the disk space for a temporary copy of ${names} on node ${namedNode(view, nodeId).name}.` +
    ` When this began, the copy needed ${sizeText(bytes)}, and no node had space for more than ${sizeText(freeBytes)}.`
  );
}
