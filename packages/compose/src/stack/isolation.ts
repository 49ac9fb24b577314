import type { StackServiceJson } from "@waggle/client";
import type { Report } from "./report.ts";

interface Translated {
  readonly name: string;
  readonly spec: StackServiceJson;
  readonly report: Report;
}

/** The networks of a file can keep two services apart. If both are in the ingress network, that one connects them. */
export function noticeSharedIngress(
  services: readonly Translated[],
  isNew: (name: string) => boolean,
): void {
  const members = services.filter(({ spec }) => isInIngress(spec));
  for (const { name, spec, report } of members.filter((member) => isNew(member.name))) {
    const own = new Set(networksOf(spec));
    const other = members.find(
      (each) => each.name !== name && !networksOf(each.spec).some((network) => own.has(network)),
    );
    if (other !== undefined)
      report.notice(
        `it has no network in common with ${other.name}, but can reach all its ports in the ingress network. A service stays out of that network if it has no route, and its ports have an address, such as 0.0.0.0:8080:80`,
      );
  }
}

function isInIngress({ Spec: { EndpointSpec, Labels = {} } }: StackServiceJson): boolean {
  return (
    EndpointSpec?.Ports?.some(({ PublishMode }) => PublishMode === "ingress") === true ||
    Object.keys(Labels).some((label) => label.startsWith("waggle.route."))
  );
}

function networksOf({ Spec }: StackServiceJson): (string | undefined)[] {
  return (Spec.TaskTemplate.Networks ?? []).map(({ Target }) => Target);
}
