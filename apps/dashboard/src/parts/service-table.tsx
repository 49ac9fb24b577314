import { shortenImages } from "@waggle/client/internal/images";
import type { RouteJson, UsageJson } from "@waggle/client";
import type { ServiceRow } from "@waggle/node/internal/dashboard";
import { healthOfService } from "../data/health.ts";
import { Badge, HealthBadge, ServiceLink, StackLink } from "./basics.tsx";
import { RouteLink } from "./routes.tsx";
import { Table } from "./table.tsx";
import { usageColumns } from "./usage.tsx";

export function ServiceTable(props: {
  readonly services: readonly ServiceRow[];
  readonly usage: UsageJson | undefined;
  readonly routes?: readonly RouteJson[];
  /** On the page of a stack, its name is omitted. */
  readonly isOfOneStack?: boolean;
  readonly empty: string;
}) {
  const { routes = [], isOfOneStack = false } = props;
  return (
    <Table
      label="Services"
      rows={props.services}
      keyOf={({ id }) => id}
      empty={props.empty}
      columns={{
        Service: ({ id }) => <ServiceLink id={id} isShort={isOfOneStack} />,
        Tasks: (service) => <State service={service} />,
        Stack: ({ stack }) =>
          isOfOneStack || stack === "" ? undefined : <StackLink name={stack} />,
        Ports: portsOf,
        Route: ({ id }) => {
          const route = routes.find(
            ({ ServiceID, Port }) => ServiceID === id && Port !== undefined,
          );
          return route && <RouteLink route={route} />;
        },
        ...usageColumns(props.usage?.Services),
        Runs: ({ runs }) => (
          <code class="clipped" title={shortenImages(runs)}>
            {shortenImages(runs)}
          </code>
        ),
      }}
    />
  );
}

function State({ service }: { readonly service: ServiceRow }) {
  const { update } = service;
  return (
    <>
      <HealthBadge health={healthOfService(service)} />{" "}
      {update?.state.endsWith("completed") === false && <Badge word={update.state} />}
    </>
  );
}

export function portsOf({ ports }: ServiceRow): string | undefined {
  return ports
    ?.map(({ publishedPort, targetPort, protocol, count = 1 }) => {
      const span = (first: number) => (count === 1 ? first : `${first}-${first + count - 1}`);
      return `${publishedPort ? span(publishedPort) : "any"}:${span(targetPort)}${protocol === "tcp" ? "" : `/${protocol}`}`;
    })
    .join(", ");
}
