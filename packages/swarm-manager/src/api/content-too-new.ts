import { SCHEDULE_LABEL, STATE_VERSION } from "@waggle/swarm-state";
import type { ObjectKind, ServiceSpec, View } from "@waggle/swarm-state";
import {
  AUTO_FAILOVER_SINCE,
  hasProxyOptions,
  isRouteLabel,
  isWildcard,
  PROXY_OPTIONS_SINCE,
  readRouteLabels,
  ROUTE_CHECKS_SINCE,
  ROUTES_SINCE,
  SCHEDULES_SINCE,
  understoodVersion,
  WILDCARDS_SINCE,
} from "@waggle/swarm-state/internal";
import { checkParameters } from "../requests.ts";
import type { DeployRequest } from "../features/stacks/api.ts";
import { type ControlWrite, WRITE_METHODS } from "./control-methods.ts";
import type { NewContent } from "../control/managers-too-old.ts";
import type { CallerCall } from "./caller.ts";
import { withValidTemplates } from "../control/validate/templates.ts";
import { asksForFailover } from "../rules/failover.ts";

/**
 * The part of a write that a leader of an earlier release does not understand. Such a leader
 * ignores new fields, so the write must not be sent to it.
 * @throws ControlError `invalid-argument` for a malformed request.
 */
export function contentTooNew(
  view: View,
  name: ControlWrite,
  request: unknown,
): NewContent | undefined {
  const understood = understoodVersion(view);
  if (understood >= STATE_VERSION) return undefined;
  if (name === "writeAs") {
    const call = request as CallerCall;
    return contentTooNew(view, call.method as ControlWrite, call.request);
  }
  const { since = 1, request: schema } = WRITE_METHODS[name];
  checkParameters(schema, name, request);
  if (understood < ROUTES_SINCE && hasLabel(name, request, isRouteLabel)) {
    return { kind: "service", stateVersion: ROUTES_SINCE, path: "endpoint.routes" };
  }
  if (
    understood < SCHEDULES_SINCE &&
    hasLabel(name, request, (label) => label === SCHEDULE_LABEL)
  ) {
    return { kind: "service", stateVersion: SCHEDULES_SINCE, path: "schedule" };
  }
  if (understood < WILDCARDS_SINCE && hasLabel(name, request, isWildcardLabel)) {
    return { kind: "service", stateVersion: WILDCARDS_SINCE, path: "wildcards" };
  }
  if (understood < ROUTE_CHECKS_SINCE && hasLabel(name, request, isCheckLabel)) {
    return { kind: "service", stateVersion: ROUTE_CHECKS_SINCE, path: "routeChecks" };
  }
  if (understood < PROXY_OPTIONS_SINCE && specsOf(name, request).some(usesProxyOptions)) {
    return { kind: "service", stateVersion: PROXY_OPTIONS_SINCE, path: "proxyOptions" };
  }
  if (understood < AUTO_FAILOVER_SINCE && specsOf(name, request).some(asksForFailover)) {
    return { kind: "service", stateVersion: AUTO_FAILOVER_SINCE, path: "autoFailover" };
  }
  const stored = asStored(view, name, request);
  const content =
    since > understood ? { stateVersion: since, path: "" } : schema.newest?.(stored as never);
  if (content === undefined || content.stateVersion <= understood) return undefined;
  return { kind: kindOf(name), ...content };
}

/**
 * Checks a request for the labels of a feature. A leader of an earlier release would store them,
 * without any effect.
 */
function hasLabel(
  name: ControlWrite,
  request: unknown,
  isNew: (label: string, value: string) => boolean,
): boolean {
  return specsOf(name, request).some(({ labels }) =>
    Object.entries(labels).some((label) => isNew(...label)),
  );
}

function specsOf(name: ControlWrite, request: unknown): readonly ServiceSpec[] {
  if (name === "deployStack") {
    return ((request as DeployRequest).spec?.services ?? []).map(({ spec }) => spec);
  }
  const hasSpec = name === "createService" || name === "updateService";
  return hasSpec ? [(request as { spec: ServiceSpec }).spec] : [];
}

function usesProxyOptions({ labels }: ServiceSpec): boolean {
  return readRouteLabels(labels).routes.some(hasProxyOptions);
}

function isCheckLabel(label: string): boolean {
  return isRouteLabel(label) && label.endsWith(".check");
}

function isWildcardLabel(label: string, value: string): boolean {
  return isRouteLabel(label) && isWildcard(value);
}

/**
 * Returns the request as the leader would store it, with the service's templates listed. An earlier
 * release would store them as plain text.
 */
function asStored(view: View, name: ControlWrite, request: unknown): unknown {
  if (name !== "createService" && name !== "updateService") return request;
  const write = request as { id?: string; spec: ServiceSpec; rollback?: boolean };
  if (write.rollback === true) return request;
  const before = view.get("service", write.id ?? "")?.spec;
  return { ...write, spec: withValidTemplates(write.spec, before) };
}

/**
 * Returns the kind of object that a write changes. The name of every write ends with the kind of
 * object, e.g. `createNetwork`.
 */
function kindOf(name: ControlWrite): ObjectKind {
  return name.replace(/^[a-z]+/, "").toLowerCase() as ObjectKind;
}
