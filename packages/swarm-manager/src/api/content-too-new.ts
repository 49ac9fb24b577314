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

type LabelFeature = readonly [since: number, path: string, isUsed: (spec: ServiceSpec) => boolean];

/**
 * The features that a service requests with labels. A leader of an earlier release would store the
 * labels, without any effect.
 */
const LABEL_FEATURES: readonly LabelFeature[] = [
  [ROUTES_SINCE, "endpoint.routes", (spec) => hasLabel(spec, isRouteLabel)],
  [SCHEDULES_SINCE, "schedule", ({ labels }) => Object.hasOwn(labels, SCHEDULE_LABEL)],
  [WILDCARDS_SINCE, "wildcards", (spec) => hasLabel(spec, isWildcardLabel)],
  [ROUTE_CHECKS_SINCE, "routeChecks", (spec) => hasLabel(spec, isCheckLabel)],
  [PROXY_OPTIONS_SINCE, "proxyOptions", usesProxyOptions],
  [AUTO_FAILOVER_SINCE, "autoFailover", asksForFailover],
];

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
  const specs = specsOf(name, request);
  for (const [stateVersion, path, isUsed] of LABEL_FEATURES) {
    if (understood < stateVersion && specs.some(isUsed)) {
      return { kind: "service", stateVersion, path };
    }
  }
  const stored = asStored(view, name, request);
  const content =
    since > understood ? { stateVersion: since, path: "" } : schema.newest?.(stored as never);
  if (content === undefined || content.stateVersion <= understood) return undefined;
  return { kind: kindOf(name), ...content };
}

function hasLabel(
  { labels }: ServiceSpec,
  isNew: (label: string, value: string) => boolean,
): boolean {
  return Object.entries(labels).some((label) => isNew(...label));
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
