import type { RouteCertificateJson, RouteJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { nowMs } from "../data/clock.ts";
import { apiUrl } from "../data/endpoints.ts";
import { addressOf } from "../data/route-address.ts";
import { useJson } from "../data/use-json.ts";
import { formatDate } from "../format.ts";
import { Panel, ServiceLink } from "./basics.tsx";
import { Table } from "./table.tsx";
import { useTraffic } from "./traffic.tsx";

const SOURCES = { own: "own", acme: "ACME", swarm: "swarm's authority" };

/**
 * All routes of the swarm. Only the managers know the ports of their addresses, and their
 * certificates.
 */
export function useRoutes(): readonly RouteJson[] {
  return useJson(apiUrl(endpoints.listRoutes, {}), nowMs.value).data ?? [];
}

export function RouteLink({ route }: { readonly route: RouteJson }) {
  const address = addressOf(route);
  const text = route.Host + (route.Path === "/" ? "" : route.Path);
  if (address === undefined) return <span>{text}</span>;
  return (
    <a class="route" href={address} target="_blank" rel="noreferrer">
      {text}
    </a>
  );
}

/**
 * Shows the routes of one stack or service. The nodes' counters are polled only while it is
 * visible.
 */
export function Routes(props: {
  readonly routes: readonly RouteJson[];
  readonly of: { readonly stack: string } | { readonly service: string };
}) {
  const { columns, note } = useTraffic(props.of);
  return (
    <Panel title="Routes">
      <Table
        label="Routes"
        rows={props.routes}
        keyOf={({ Host, Path }) => Host + Path}
        columns={{
          Address: (route) => <RouteLink route={route} />,
          Certificate: (route) => <Certificate certificate={route.Certificate} />,
          Target: (route) => <Target route={route} />,
          ...columns,
        }}
        noteOf={problemsOf}
      />
      {note !== "" && <p class="muted">{note}</p>}
    </Panel>
  );
}

function Certificate({ certificate }: { readonly certificate: RouteCertificateJson | undefined }) {
  if (certificate === undefined) return <span class="badge">no TLS</span>;
  const { Source: source, NotAfter: notAfter, Problem: problem } = certificate;
  if (source === "none") return <span class="badge bad">none yet</span>;
  const endMs = Date.parse(notAfter ?? "");
  if (!(endMs > nowMs.value)) return <span class="badge bad">not valid</span>;
  return (
    <span class={`badge ${problem === undefined ? "good" : "warn"}`}>
      {SOURCES[source]}, until {formatDate(endMs)}
    </span>
  );
}

function Target({ route }: { readonly route: RouteJson }) {
  if (route.Redirect !== undefined) return <span class="muted">redirect to {route.Redirect}</span>;
  return (
    <>
      <ServiceLink id={route.ServiceID} isShort />
      <span class="muted">
        {" "}
        port {route.Port}
        {route.HasPassword && ", with a password"}
        {route.Allow && ", with an allow list"}
      </span>
    </>
  );
}

function problemsOf({ Problems: problems, Certificate: certificate }: RouteJson): string {
  return [...problems, certificate?.Problem ?? ""].join("\n").trim();
}
