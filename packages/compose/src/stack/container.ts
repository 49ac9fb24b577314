import type { ContainerSpecJson } from "@waggle/client";
import type { Named } from "../model/common.ts";
import type { Healthcheck } from "../model/service.ts";
import type { ServiceContext } from "./context.ts";
import { ownImage } from "./images.ts";
import { translateStorage } from "./mounts.ts";
import { nanoseconds } from "./scheduling.ts";
import { translateSecurity } from "./security.ts";
import { relabelLabelsOf } from "./selinux.ts";
import { escapeTemplate, sortedEntries, STACK_LABEL } from "./text.ts";

/** The container or process of a service. */
export async function translateContainer(context: ServiceContext): Promise<ContainerSpecJson> {
  const { project, service, isProcess, report } = context;
  const { entrypoint, command } = service;
  if (isProcess && (entrypoint ?? []).length + (command ?? []).length === 0) {
    report.at("image").refuse("a process has no image that names its program. Add `command`");
  }
  return {
    Image: ownImage(context),
    Labels: { ...relabelLabelsOf(context), ...service.labels, [STACK_LABEL]: project.model.name },
    // An empty list would keep the entry point of the image.
    Command: entrypoint?.length === 0 && !isProcess ? [""] : (entrypoint ?? undefined),
    Args: command ?? undefined,
    Hostname: service.hostname && escapeTemplate(service.hostname),
    Env: variablesOf(context),
    User: service.user,
    Groups: service.group_add,
    Init: service.init,
    StopSignal: service.stop_signal,
    StopGracePeriod: nanoseconds(service.stop_grace_period),
    TTY: service.tty,
    OpenStdin: service.stdin_open,
    ReadOnly: service.read_only,
    Healthcheck: service.healthcheck && healthcheckOf(service.healthcheck),
    Hosts: service.extra_hosts?.map((entry) => entry.replace(/^([^=]*)=\[?(.*?)]?$/, "$2 $1")),
    DNSConfig: { Nameservers: service.dns, Search: service.dns_search, Options: service.dns_opt },
    Sysctls: service.sysctls,
    Ulimits: sortedEntries(service.ulimits).map(([Name, limit]) =>
      typeof limit === "number"
        ? { Name, Soft: limit, Hard: limit }
        : { Name, Soft: limit.soft ?? 0, Hard: limit.hard ?? 0 },
    ),
    OomScoreAdj: service.oom_score_adj,
    ...(await translateSecurity(context)),
    ...(await translateStorage(context)),
  };
}

/**
 * The variables of a service, and `more`. A name without a value removes the variable of the image.
 */
export function variablesOf(context: ServiceContext, more?: Named<string | null>): string[] {
  const { service, isProcess, report } = context;
  const { "": nameless, ...all }: Named<string | null> = {
    ...(isProcess && declaredPorts(context)),
    ...service.environment,
    ...more,
  };
  // An item such as `- ${EXTRA}` has an empty name if the variable is empty.
  if (nameless !== undefined) report.at("environment").notice("an item without a name is left out");
  return sortedEntries(all).map(([name, value]) =>
    value === null ? name : `${name}=${escapeTemplate(value)}`,
  );
}

/** Translates `expose`. Nodes without overlay networks must know the ports of a process. */
function declaredPorts({ service: { expose = [] }, report }: ServiceContext): Named<string> {
  const variables: Record<string, string> = {};
  for (const [index, text] of expose.entries()) {
    const [port] = /^\d+(?=$|\/tcp$)/.exec(text) ?? [];
    if (port !== undefined) variables[`PORT_${port}`] = port;
    else {
      report
        .at("expose", index)
        .notice(`${text} has no effect: a process declares single ports of TCP`);
    }
  }
  return variables;
}

function healthcheckOf(check: Healthcheck): ContainerSpecJson["Healthcheck"] {
  if (check.disable === true) return { Test: ["NONE"] };
  return {
    Test: check.test,
    Interval: nanoseconds(check.interval),
    Timeout: nanoseconds(check.timeout),
    StartPeriod: nanoseconds(check.start_period),
    StartInterval: nanoseconds(check.start_interval),
    Retries: check.retries,
  };
}
