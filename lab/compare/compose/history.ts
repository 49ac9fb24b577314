import type { ContainerEvent } from "./engines.ts";
import type { Model, Phase } from "./project.ts";

/**
 * For each service: how often it has started, how it has ended, and whether that was in the order
 * of `depends_on`.
 */
export function historyOf(
  phase: Phase,
  events: readonly ContainerEvent[],
  serviceOf: (event: ContainerEvent) => string,
  { services }: Model,
): Record<string, unknown> {
  const all = (service: string, action: ContainerEvent["Action"]): ContainerEvent[] =>
    events
      .filter((event) => event.Action === action && serviceOf(event) === service)
      .sort((a, b) => a.timeNano - b.timeNano);
  const values = (service: string, action: "kill" | "die", name: string): string =>
    [...new Set(all(service, action).map(({ Actor }) => Actor.Attributes[name]))].join(" ");
  const isBefore = (a?: ContainerEvent, b?: ContainerEvent): string | undefined =>
    a && b && (a.timeNano <= b.timeNano ? "yes" : "no");
  // Waggle runs further checks at the start, which the Engine's health status does not count.
  const firstPassedCheck = (service: string): ContainerEvent | undefined =>
    all(service, "exec_die").find(
      ({ Actor: { ID, Attributes } }) =>
        Attributes["exitCode"] === "0" &&
        all(service, "start").some(({ Actor }) => Actor.ID === ID),
    );
  const facts: Record<string, unknown> = {};
  for (const service of new Set([...Object.keys(services), ...events.map(serviceOf)])) {
    facts[`${service}.starts`] = String(all(service, "start").length);
    facts[`${service}.signals`] = values(service, "kill", "signal");
    facts[`${service}.exits`] = values(service, "die", "exitCode");
    // Restarts after a crash have no order.
    if (phase === "crash") continue;
    for (const [other, { condition }] of Object.entries(services[service]?.depends_on ?? {})) {
      const awaited =
        condition === "service_healthy"
          ? firstPassedCheck(other)
          : all(other, condition === "service_started" ? "start" : "die")[0];
      facts[`${service}.starts-after.${other}`] = isBefore(awaited, all(service, "start")[0]);
      if (phase !== "removal") continue;
      const end = all(service, "die").at(-1);
      facts[`${service}.stops-before.${other}`] = isBefore(end, all(other, "kill")[0]);
    }
  }
  return facts;
}
