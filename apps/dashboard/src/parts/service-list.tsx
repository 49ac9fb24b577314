import type { ServiceRow } from "@waggle/node/internal/dashboard";
import { healthOfService, worstFirst } from "../data/health.ts";
import { count } from "../format.ts";
import { ServiceLink } from "./basics.tsx";

/**
 * Names and task counts. If there are too many, those with a problem are kept, and a link leads to
 * `all`.
 */
export function ServiceList(props: {
  readonly services: readonly ServiceRow[];
  readonly limit: number;
  readonly all: string;
  readonly isShort?: boolean;
}) {
  const { services, limit, isShort = false } = props;
  const isCut = services.length > limit;
  const shown = isCut ? worstFirst(services, healthOfService).slice(0, limit) : services;
  return (
    <ul class="legend">
      {shown.map((service) => {
        const { tone, text } = healthOfService(service);
        return (
          <li key={service.id}>
            <ServiceLink id={service.id} isShort={isShort} />
            <span class={`health ${tone}`}>{text}</span>
          </li>
        );
      })}
      {isCut && (
        <li>
          <a href={props.all}>All {count(services.length, "service")}</a>
        </li>
      )}
    </ul>
  );
}
