import type { IncomingMessage, ServerResponse } from "node:http";
import { EngineApiError } from "@waggle/engine-api";

export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly url: URL;
}

export function invalidToken(): EngineApiError {
  return new EngineApiError(
    401,
    "the token is missing or outdated. `swarm-node dashboard` prints a link with the token",
  );
}

const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  // The terminal creates style elements. Styles can load nothing from elsewhere.
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  // The browser then refuses to turn any text into HTML or code.
  "require-trusted-types-for 'script'",
].join("; ");

/** Any port, because a tunnel can have another one than the server. */
const LOOPBACK = /^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d{1,5})?$/;

/**
 * @param managers - A pattern for the origins of other managers. The page looks for one when its
 *   own has stopped.
 */
export function setSecurityHeaders(response: ServerResponse, managers: string): void {
  response.setHeader("Content-Security-Policy", `${POLICY}; connect-src 'self' ${managers}/proof`);
  response.setHeader("Cross-Origin-Opener-Policy", "same-origin");
  response.setHeader("Cross-Origin-Resource-Policy", "same-origin");
  response.setHeader("X-Content-Type-Options", "nosniff");
  response.setHeader("Referrer-Policy", "no-referrer");
  response.setHeader("Cache-Control", "no-store");
}

/**
 * Checks the Host header against DNS rebinding, in which another site points its own name at
 * 127.0.0.1.
 * @throws EngineApiError
 */
export function assertLoopbackHost({ headers }: IncomingMessage): void {
  if (LOOPBACK.test(headers.host ?? "")) return;
  throw new EngineApiError(403, "the dashboard answers only to the names 127.0.0.1 and localhost");
}

/** @throws EngineApiError if a browser sent the request for a page of another origin. */
export function assertSameOrigin({ headers }: IncomingMessage, scheme: "http" | "https"): void {
  const own = `${scheme}://${headers.host ?? ""}`;
  const { origin = own, "sec-fetch-site": site = "same-origin" } = headers;
  if (origin === own && site === "same-origin") return;
  throw new EngineApiError(403, "the request comes from another site. Nothing changed");
}

/**
 * Lets the dashboards of other managers read the response.
 * @throws EngineApiError for pages that are not on loopback.
 */
export function allowLoopbackOrigin({ headers }: IncomingMessage, response: ServerResponse): void {
  const { origin } = headers;
  if (origin === undefined) return;
  if (!LOOPBACK.test(origin.replace(/^http:\/\//, ""))) {
    throw new EngineApiError(403, "the request comes from another site");
  }
  response.setHeader("Access-Control-Allow-Origin", origin);
}

export function sendJson(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { "Content-Type": "application/json" }).end(JSON.stringify(body));
}
