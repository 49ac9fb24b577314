import { readHostCertificate } from "@waggle/swarm-identity";
import { describeCertificate } from "@waggle/swarm-manager";
import { routesOf, type Secret, type SwarmStore, type View } from "@waggle/swarm-state";
import { type Family, gauge, type Sample } from "../../base/registry.ts";

interface Validity {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

/** What the nodes serve for a host name. */
interface Served {
  readonly host: string;
  readonly source: "acme" | "swarm" | "temporary" | "secret";
  readonly validity: Validity | undefined;
  readonly problem?: { readonly cause: string } | undefined;
  readonly failures?: number;
}

/** Metrics of the certificates that routes use. */
export function certificateMetrics(store: Pick<SwarmStore, "view">, now: () => number): Family[] {
  const validities = new WeakMap<Secret, Validity | undefined>();
  const validityOf = (secret: Secret | undefined): Validity | undefined => {
    if (secret !== undefined && !validities.has(secret))
      validities.set(secret, readValidity(secret));
    return secret && validities.get(secret);
  };
  const each = (read: (served: Served) => Sample | undefined) =>
    function* (): Generator<Sample> {
      for (const served of allServed(store.view(), now(), validityOf)) {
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

function* allServed(
  view: View,
  nowMs: number,
  validityOf: (secret: Secret | undefined) => Validity | undefined,
): Generator<Served> {
  const seen = new Set<string>();
  for (const service of view.listBy("service", "host", "*")) {
    for (const { host, tls, certificate } of routesOf(service)) {
      const key = `${host} ${certificate !== undefined}`;
      if (!tls || seen.has(key)) continue;
      seen.add(key);
      yield certificate === undefined
        ? automatic(view, host, nowMs)
        : { host, source: "secret", validity: validityOf(view.get("secret", certificate.id)) };
    }
  }
}

function automatic(view: View, host: string, nowMs: number): Served {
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

function readValidity({ spec }: Secret): Validity | undefined {
  try {
    return readHostCertificate(Buffer.from(spec.data, "base64").toString());
  } catch {
    return undefined;
  }
}
