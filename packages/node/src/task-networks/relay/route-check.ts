import { TaskAccessError } from "@waggle/swarm-state";
import {
  type PageResult,
  type RouteCheck,
  type ServerError,
  withDeadline,
} from "@waggle/swarm-state/internal";
import type { Address } from "@waggle/transport";
import type { Clock } from "../../base/clock.ts";
import type { HostNetworkPort } from "../../base/platform.ts";
import { type AskPort, type Visit, visit } from "./check-redirects.ts";

/** Time for a task to respond to the check of a route, with all redirects. */
const ROUTE_CHECK_MS = 5_000;

/**
 * Time for a new task to send the page of a working route. A slower one passes: the first request
 * may fill a cache.
 */
const FIRST_PAGE_MS = 15_000;

/**
 * Why a task is not ready: a string while it is not listening, or a `failure` if it responded
 * incorrectly.
 */
export type NotReadyReason = string | { readonly failure: string } | ServerError;

/**
 * Error codes that mean "not listening yet". A Docker Engine accepts connections for such a
 * container, and then closes them.
 */
const NOT_LISTENING = ["ECONNREFUSED", "ECONNRESET", "EPIPE"];

/** The statuses of a proxy without its application, and of an application that is not ready. */
const UNAVAILABLE = [502, 503, 504];

interface CheckOptions {
  readonly askTask?: HostNetworkPort["askTask"];
  readonly clock: Clock;
}

type Addresses = readonly { readonly port: number; readonly address: Address }[];

/** Resolves to `undefined` if the task responds with a status from 200 to 299. */
export function runRouteCheck(
  options: CheckOptions,
  addresses: Addresses,
  check: RouteCheck,
): Promise<NotReadyReason | undefined> {
  const failing = (result: string): NotReadyReason => ({
    failure: `failing the check of its route: GET ${pathOf(check)} ${result}`,
  });
  return askOwnTask(options, addresses, check, {
    timeoutMs: ROUTE_CHECK_MS,
    answered: (last) =>
      last.status >= 200 && last.status < 300
        ? undefined
        : failing(`got status ${last.status}${last.details}`),
    late: failing(`got no answer within ${ROUTE_CHECK_MS / 1000} s`),
    invalid: (code) => failing(`got no valid answer (${code})`),
  });
}

/** Resolves to `undefined` if the task responds, and not with a server error. */
export function checkFirstPage(
  options: CheckOptions,
  addresses: Addresses,
  page: RouteCheck,
): Promise<NotReadyReason | undefined> {
  return askOwnTask(options, addresses, page, {
    timeoutMs: FIRST_PAGE_MS,
    answered: (last) => serverErrorOf(page, last),
    late: undefined,
    // The relay would answer with status 502.
    invalid: (code) => ({
      failure: `answering ${requestText(page)} with no valid HTTP: ${code}`,
      reason: "server-error-start",
    }),
  });
}

/** Requests the first page of a route from a task on any node. Never rejects. */
export function requestPage(
  ask: AskPort,
  page: RouteCheck,
  signal: AbortSignal,
): Promise<PageResult> {
  return visit(ask, page).then(
    (last) => serverErrorOf(page, last) ?? "works",
    (error: unknown) => {
      const isUnreached = error instanceof TaskAccessError && error.code !== "not-found";
      return signal.aborted || isUnreached ? "unknown" : "down";
    },
  );
}

function serverErrorOf(page: RouteCheck, { status, details }: Visit): ServerError | undefined {
  if (status < 500) return undefined;
  return {
    failure: `answering ${requestText(page)} with a server error: status ${status}${details}`,
    reason: UNAVAILABLE.includes(status) ? "unavailable-start" : "server-error-start",
  };
}

/** The request as a visitor sends it. */
function requestText(page: RouteCheck): string {
  return `GET ${new URL(page.url).host}${page.prefix ?? ""}${pathOf(page)}`;
}

/** Messages show only the path, because the query string may contain a secret. */
function pathOf({ url }: RouteCheck): string {
  return new URL(url).pathname;
}

/** What each outcome of a request means for the task. */
interface Verdicts {
  readonly timeoutMs: number;
  answered(last: Visit): NotReadyReason | undefined;
  readonly late: NotReadyReason | undefined;
  invalid(code: string): NotReadyReason;
}

function askOwnTask(
  { askTask, clock }: CheckOptions,
  addresses: Addresses,
  check: RouteCheck,
  verdicts: Verdicts,
): Promise<NotReadyReason | undefined> {
  const addressOf = (port: number): Address | undefined =>
    addresses.find((each) => each.port === port)?.address;
  const ownAddress = addressOf(check.port);
  // After a restart, the agent continues its tasks before this node knows their addresses.
  if (ownAddress === undefined) {
    return Promise.resolve("the check of its route waits for the task's address");
  }
  if (askTask === undefined) return Promise.resolve(undefined);
  return withDeadline(clock, verdicts.timeoutMs, async (signal) => {
    const ask: AskPort = (port, request) =>
      askTask(addressOf(port) ?? ownAddress, { ...request, signal });
    try {
      return verdicts.answered(await visit(ask, check));
    } catch (error) {
      if (signal.aborted) return verdicts.late;
      const { message, code = message } = error as NodeJS.ErrnoException;
      return NOT_LISTENING.includes(code)
        ? `waiting for the task to answer GET ${pathOf(check)} on port ${check.port}`
        : verdicts.invalid(code);
    }
  });
}
