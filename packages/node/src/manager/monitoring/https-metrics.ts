import { describeCertificate, ownCertificateOf } from "@waggle/swarm-manager/internal";
import type { SwarmStore, View } from "@waggle/swarm-state";
import { routesOf } from "@waggle/swarm-state/internal";
import { type MetricFamily, gauge, type MetricSample } from "../../base/metrics-registry.ts";

interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** What the nodes serve for a host name. */
interface ServedCertificate {
  readonly host: string;
  readonly source: "acme" | "swarm" | "temporary" | "secret";
  readonly validity: Validity | undefined;
  readonly problem?: { readonly cause: string } | undefined;
  readonly failures?: number;
}

/** Metrics of the certificates that routes use. */
export function httpsMetrics(store: Pick<SwarmStore, "view">, now: () => number): MetricFamily[] {
  const each = (read: (served: ServedCertificate) => MetricSample | undefined) =>
    function* (): Generator<MetricSample> {
      for (const served of servedCertificates(store.view(), now())) {
        const sample = read(served);
        if (sample !== undefined) yield sample;
      }
    };
  const time = (which: keyof Validity) =>
    each(
      ({ host, source, validity }) =>
        validity && { labels: { host, source }, value: validity[which] / 1_000 },
    );
  return [
    gauge(
      "route_certificate_start_timestamp_seconds",
      "Start of the certificate of a host name",
      time("notBeforeMs"),
    ),
    gauge(
      "route_certificate_expiry_timestamp_seconds",
      "End of the certificate of a host name",
      time("notAfterMs"),
    ),
    gauge(
      "route_certificate_failures",
      "Failed attempts to get the certificate of a host name, since the last success",
      each(({ host, failures }) =>
        failures === undefined ? undefined : { labels: { host }, value: failures },
      ),
    ),
    gauge(
      "route_certificate_problem",
      "1 for the cause that keeps a host name from getting a certificate",
      each(({ host, problem }) => problem && { labels: { host, cause: problem.cause }, value: 1 }),
    ),
  ];
}

function* servedCertificates(view: View, nowMs: number): Generator<ServedCertificate> {
  const routes = [...view.listBy("service", "host", "*")].flatMap(routesOf);
  for (const host of new Set(routes.filter(({ tls }) => tls).map((route) => route.host))) {
    const validity = ownCertificateOf(view, host);
    yield validity ? { host, source: "secret", validity } : automaticCertificate(view, host, nowMs);
  }
}

function automaticCertificate(view: View, host: string, nowMs: number): ServedCertificate {
  const { state, issued, problem, failures } = describeCertificate(view, host, nowMs);
  const own = state === "temporary" ? state : "swarm";
  return {
    host,
    source: issued?.directoryUrl === undefined ? own : "acme",
    validity: issued,
    problem,
    failures,
  };
}
