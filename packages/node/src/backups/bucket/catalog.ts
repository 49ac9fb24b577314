/*
 * A backup is the object TIME-SERIES-NUMBER.backup. After its check, the leader adds the marker
 * NAME.complete or NAME.partial. So a list of the bucket shows the status without the swarm.
 */
import { NodeError } from "../../base/errors.ts";
import type { Bucket } from "./bucket.ts";

const NAME = /^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ)-([0-9a-z]+)-(\d+)\.backup$/;

export const MARKERS = ["complete", "partial"] as const;

/** A backup, as `swarm-node offsite ls` shows it. */
export interface ListedBackup {
  readonly Name: string;
  readonly Time: string;
  readonly Bytes: number;
  readonly Status: (typeof MARKERS)[number] | "unchecked";
}

/** Lists the backups of all swarms under the prefix, newest first. */
export async function listBackups(bucket: Pick<Bucket, "list">): Promise<ListedBackup[]> {
  const sizes = new Map<string, number>();
  for await (const { name, bytes } of bucket.list()) sizes.set(name, bytes);
  return [...sizes]
    .filter(([name]) => NAME.test(name))
    .map(([name, bytes]): ListedBackup => ({
      Name: name,
      Time: name.replace(NAME, "$1-$2-$3:$4:$5"),
      Bytes: bytes,
      Status: MARKERS.find((marker) => sizes.has(`${name}.${marker}`)) ?? "unchecked",
    }))
    .sort((a, b) => b.Name.localeCompare(a.Name, "en", { numeric: true }));
}

/**
 * Returns the named backup, or else the last checked one if there is no doubt about the choice.
 * @param url - The folder of the backups, for errors.
 * @throws NodeError `invalid-argument`
 */
export function chooseBackup(
  backups: readonly ListedBackup[],
  url: string,
  name?: string,
): ListedBackup {
  const refusal = (reason: string, choices: readonly ListedBackup[] = []): NodeError => {
    const urls = choices.map(({ Name, Status }) => `${url}/${Name} (${Status})`).join(" or ");
    const advice = `${urls && `Name one, such as ${urls}. `}\`swarm-node offsite ls ${url}\` lists the backups.`;
    return new NodeError("invalid-argument", `${reason}. Nothing changed. ${advice}`);
  };
  if (name !== undefined) {
    const named = backups.find(({ Name }) => Name === name);
    if (named === undefined) throw refusal(`${url} has no backup ${name}`);
    return named;
  }
  // The numbers give the order, because a leader's clock may have been wrong.
  const number = ({ Name }: ListedBackup) => Number(Name.replace(NAME, "$7"));
  const checked = backups
    .filter(({ Status }) => Status !== "unchecked")
    .sort((a, b) => number(a) - number(b));
  const last = checked.at(-1);
  if (last === undefined) throw refusal(`${url} has no checked backup`);
  const lastBySeries = new Map(checked.map((each) => [each.Name.replace(NAME, "$6"), each]));
  if (lastBySeries.size > 1) {
    throw refusal(`${url} has backups of several swarms, or from before and after a restore`, [
      ...lastBySeries.values(),
    ]);
  }
  if (last.Status === "complete") return last;
  const complete = checked.filter(({ Status }) => Status === "complete");
  throw refusal("the last backup is partial", [last, ...complete.slice(-1)]);
}
