import type { PortJson } from "@waggle/client";
import { RANGE_PORTS_MIN } from "../limits.ts";

/** Ports of one kind, with rising numbers. */
export type PortRange = readonly [PortJson, ...PortJson[]];

/**
 * Groups ports into ranges. A few adjacent ports, such as 8080 and 8081, are different servers and
 * stay separate.
 */
export function rangesOf(ports: readonly PortJson[]): PortRange[] {
  return runsOf(ports).flatMap((run) =>
    run.length < RANGE_PORTS_MIN ? run.map((port): PortRange => [port]) : [run],
  );
}

/** Such as `20000-20004,20006`. */
export function numbersText(ports: readonly PortJson[]): string {
  return runsOf(ports)
    .map((run) => spanText(numberOf(run[0]), run))
    .join(",");
}

/** `80` for a range of one port, and `80-82` for one of three. */
export function spanText(first: number, { length }: PortRange): string {
  return length === 1 ? `${first}` : `${first}-${first + length - 1}`;
}

function runsOf(ports: readonly PortJson[]): PortRange[] {
  const kindOf = (port: PortJson): string => `${port.Protocol} ${port.PublishMode} ${port.HostIP}`;
  const sorted = ports.toSorted(
    (a, b) => kindOf(a).localeCompare(kindOf(b)) || numberOf(a) - numberOf(b),
  );
  return joinPorts(
    sorted,
    (port, last) => kindOf(port) === kindOf(last) && numberOf(port) === numberOf(last) + 1,
  );
}

/** Joins each port to the range before it, if it `follows` the last port of that range. */
export function joinPorts(
  sorted: readonly PortJson[],
  follows: (port: PortJson, last: PortJson) => boolean,
): PortRange[] {
  const runs: [PortJson, ...PortJson[]][] = [];
  for (const port of sorted) {
    const run = runs.at(-1);
    if (run && follows(port, run.at(-1) ?? run[0])) run.push(port);
    else runs.push([port]);
  }
  return runs;
}

function numberOf({ PublishedPort = 0 }: PortJson): number {
  return PublishedPort;
}
