import type { AcmeJson, AcmeRequestJson, CertificateJson } from "../types/certificate.ts";
import type { RouteJson, RouteTrafficJson } from "../types/route.ts";
import type { Json } from "./endpoint.ts";

/** HTTP routes and their certificates. */
export const routeEndpoints = {
  listRoutes: {
    method: "GET",
    path: "/routes",
    summary: "Lists the routes, sorted by host name and path.",
    response: "json" as Json<RouteJson[]>,
  },
  getRouteTraffic: {
    method: "GET",
    path: "/routes/traffic",
    summary: "Returns each route's request and error counts, summed over the nodes.",
    query: {
      stack: "Only this stack's routes.",
      service: "Only the routes of the service with this id.",
    },
    response: "json" as Json<RouteTrafficJson>,
  },
  listCertificates: {
    method: "GET",
    path: "/certificates",
    summary: "Lists the automatic certificates.",
    query: { host: "Only the certificate for this host name." },
    response: "json" as Json<CertificateJson[]>,
  },
  getRootCertificate: {
    method: "GET",
    path: "/certificates/root",
    summary: "Returns the root certificate of the swarm's own CA for routes, as PEM.",
    response: "json" as Json<{ Certificate: string }>,
  },
  renewCertificate: {
    method: "POST",
    path: "/certificates/:host/renew",
    summary: "Starts renewing a certificate.",
    strict: true,
  },
  inspectAcme: {
    method: "GET",
    path: "/acme",
    summary: "Returns the ACME account, or status 404 if there is none.",
    response: "json" as Json<AcmeJson>,
  },
  setAcme: {
    method: "POST",
    path: "/acme",
    summary: "Creates or updates the ACME account.",
    strict: true,
    body: "json" as Json<AcmeRequestJson>,
    response: "json" as Json<AcmeJson>,
  },
  removeAcme: {
    method: "DELETE",
    path: "/acme",
    summary: "Removes the ACME account. Its certificates remain, but are not renewed.",
  },
} as const;
