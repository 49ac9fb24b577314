import type { StackServiceJson } from "@waggle/client";
import type { Diagnostics } from "./diagnostics.ts";

interface TranslatedService {
  readonly name: string;
  readonly spec: StackServiceJson;
  readonly report: Diagnostics;
}

/**
 * Warns when the ingress network connects two services that the file's networks isolate from each
 * other.
 */
export function noticeSharedIngress(
  services: readonly TranslatedService[],
  isNew: (name: string) => boolean,
): void {
  const members = services.filter(({ spec }) => isInIngress(spec));
  for (const { name, spec, report } of members.filter((member) => isNew(member.name))) {
    const own = new Set(networksOf(spec));
    const other = members.find(
      (each) => each.name !== name && !networksOf(each.spec).some((network) => own.has(network)),
    );
    if (other !== undefined) {
      report.notice(
        `it has no network in common with ${other.name}, but can reach all its ports in the ingress network${howToLeave(spec)}`,
      );
    }
  }
}

/**
 * Advice on leaving the ingress network. A port in place of a route would lose the route's TLS and
 * password. A process has no ports in mode `host`.
 */
function howToLeave(spec: StackServiceJson): string {
  return hasRoute(spec) || spec.Spec.TaskTemplate.ContainerSpec.Image === "process"
    ? ""
    : ". To leave that network, give its ports `mode: host`. They then open only on the nodes of its tasks";
}

function isInIngress(spec: StackServiceJson): boolean {
  const { Ports = [] } = spec.Spec.EndpointSpec ?? {};
  return hasRoute(spec) || Ports.some(({ PublishMode }) => PublishMode === "ingress");
}

function hasRoute({ Spec: { Labels = {} } }: StackServiceJson): boolean {
  return Object.keys(Labels).some((label) => label.startsWith("waggle.route."));
}

function networksOf({ Spec }: StackServiceJson): (string | undefined)[] {
  return (Spec.TaskTemplate.Networks ?? []).map(({ Target }) => Target);
}
