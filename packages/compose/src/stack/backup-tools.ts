import type { Service } from "../model/service.ts";
import type { Diagnostics } from "./diagnostics.ts";

/**
 * Labels that ask a backup tool to stop the container. The endings are those of
 * docker-volume-backup, stack-back and Nautical. The whole names are those of Bckupr and
 * docker-restic.
 */
const STOP_LABEL =
  /(?:^|\.)stop[-_](?:during|before)[-_]backup(?:-no-restart)?$|^(?:bckupr\.stop|restic-stop)$/;

/** These tools stop each container that they back up, unless the second label is `false`. */
const STOPS_BY_DEFAULT: readonly (readonly [label: RegExp, exception: string])[] = [
  [/^nautical-backup\.enable$/, "nautical-backup.stop-before-backup"],
  [/^bckupr\.volumes(?:\.|$)/, "bckupr.stop"],
];

/**
 * Refuses the labels of backup tools that stop containers through the Engine: they would copy the
 * files while the replacement task writes to them.
 */
export function refuseStoppingBackupTools({ labels = {} }: Service, report: Diagnostics): void {
  const names = Object.keys(labels).filter((name) => labels[name] !== "false");
  const stopsByDefault = (name: string): boolean =>
    STOPS_BY_DEFAULT.some(
      ([label, exception]) => label.test(name) && labels[exception] !== "false",
    );
  const label = names.find((name) => STOP_LABEL.test(name)) ?? names.find(stopsByDefault);
  if (label === undefined) return;
  report
    .at("labels", label)
    .refuse(
      "a backup tool cannot keep this container stopped. Waggle starts the service again within seconds, so the tool would copy files while they change. " +
        "Remove the label, and use `swarm-node backup FILE --all --key-file KEY_FILE` or `swarm-node volume export VOLUME -o FILE`, which copy the files of one instant",
    );
}
