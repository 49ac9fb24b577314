import type { Service, ServiceEndpoint, ServiceSpec, View } from "@waggle/swarm-state";
import { ControlError } from "../../errors.ts";
import { allocateEndpoint } from "../../rules/endpoints/allocate.ts";
import { findIngress } from "../../rules/endpoints/ingress.ts";
import { resolveRoutes, validateRoutesFree } from "../../rules/endpoints/routes.ts";
import { validatePortsFree } from "../../rules/endpoints/validate.ts";
import { validateReferences } from "../../rules/references.ts";

/** The spec and endpoint that a rollback gives a service, or why that spec can no longer run. */
export type Rollback =
  | { readonly spec: ServiceSpec; readonly endpoint: ServiceEndpoint | undefined }
  | { readonly obstacle: string };

/**
 * Checks the previous spec as the API checks a user's rollback: its secrets, configs and networks
 * may be gone, and its ports and routes taken. Undefined if both specs need the same tasks, as in a
 * rebalance, so that a rollback would not help.
 */
export function prepareRollback(view: View, service: Service): Rollback | undefined {
  const { id: serviceId, previousSpec: spec, endpoint: before } = service;
  if (spec === undefined || service.previousSpecVersion === service.specVersion) return undefined;
  const ingress = () => {
    const network = findIngress(view);
    if (network === undefined) throw new ControlError("not-found", "ingress network not found");
    return network;
  };
  try {
    validateReferences(view, spec.task);
    validatePortsFree(view, spec.endpoint, serviceId);
    validateRoutesFree(view, resolveRoutes(view, spec), { serviceId });
    const request = { serviceId, spec, before, ingress, isolates: true };
    return { spec, endpoint: allocateEndpoint(view, request) };
  } catch (error) {
    if (error instanceof ControlError) return { obstacle: error.message };
    throw error;
  }
}
