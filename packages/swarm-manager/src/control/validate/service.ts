import type { ServiceSpec, UpdateConfig } from "@waggle/swarm-state";
import { CLIENT_ADDRESS_LABEL } from "@waggle/swarm-state/internal";
import { invalid } from "../../errors.ts";
import { validateAcceptedRisks } from "../../rules/accepted-risks.ts";
import { PROXY_PROTOCOL_LABEL } from "../../rules/endpoints/allocate.ts";
import { validateRoutesFit } from "../../rules/endpoints/routes.ts";
import { validateEndpoint } from "../../rules/endpoints/validate.ts";
import { parseSchedule } from "../../rules/schedules/labels.ts";
import { validateStandby } from "../../rules/standby.ts";
import { REPLICAS_MAX, SERVICE_SPEC_BYTES_MAX } from "../limits.ts";
import { validateTask } from "./task.ts";
import { validateDuration, validateName } from "./values.ts";

/**
 * Checks a service spec on its own, without the state of the swarm.
 * @throws ControlError `invalid-argument` with Docker's text.
 */
export function validateService(spec: ServiceSpec): void {
  validateName(spec.name);
  validateTask(spec.task);
  validateUpdate(spec.update);
  validateUpdate(spec.rollback);
  validateEndpoint(spec.endpoint);
  validateClientAddress(spec);
  validateRoutesFit([spec]);
  validateMode(spec);
  parseSchedule(spec);
  validateStandby(spec);
  validateAcceptedRisks(spec);
  const bytes = Buffer.byteLength(JSON.stringify(spec));
  if (bytes > SERVICE_SPEC_BYTES_MAX) {
    throw invalid(`the service has ${bytes} bytes, more than ${SERVICE_SPEC_BYTES_MAX}`);
  }
}

function validateMode({ mode, update, rollback, task }: ServiceSpec): void {
  switch (mode.type) {
    case "replicated":
      validateCount("Number of replicas", mode.replicas);
      return;
    case "global":
      return;
    case "replicated-job":
      validateCount("Maximum concurrent jobs", mode.maxConcurrent);
      validateCount("Total completed jobs", mode.totalCompletions);
      break;
    case "global-job":
  }
  if (update !== undefined) throw invalid("Jobs may not have an update config");
  if (rollback !== undefined) throw invalid("Jobs may not have a rollback config");
  if (task.restart.condition === "any") {
    throw invalid('Jobs may not have the restart condition "any": use "on-failure" or "none"');
  }
}

function validateCount(name: string, count: number): void {
  if (!Number.isSafeInteger(count) || count < 0) throw invalid(`${name} must be non-negative`);
  if (count > REPLICAS_MAX) throw invalid(`${name} must be at most ${REPLICAS_MAX}`);
}

function validateUpdate(update: UpdateConfig | undefined): void {
  if (update === undefined) return;
  validateDuration("update-delay", update.delayMs);
  validateDuration("update-monitor", update.monitorMs);
  if (!Number.isSafeInteger(update.parallelism) || update.parallelism < 0) {
    throw invalid("TaskSpec: update-parallelism cannot be negative");
  }
  if (!(update.maxFailureRatio >= 0 && update.maxFailureRatio <= 1)) {
    throw invalid("TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1");
  }
}

/** Checks the label that preserves client addresses. @throws ControlError `invalid-argument` */
function validateClientAddress({ labels, endpoint }: ServiceSpec): void {
  const value = labels[CLIENT_ADDRESS_LABEL];
  if (value === undefined) return;
  const refusal = (problem: string): Error =>
    invalid(`the label ${CLIENT_ADDRESS_LABEL} ${problem}`);
  if (value !== "keep") throw refusal("must have the value keep");
  if (endpoint?.ports.some(({ publishMode }) => publishMode === "ingress") !== true) {
    throw refusal(
      "needs a port that is published in mode ingress: publish one, or remove the label",
    );
  }
  if (labels[PROXY_PROTOCOL_LABEL] !== undefined) {
    throw refusal(`cannot be combined with ${PROXY_PROTOCOL_LABEL}: remove one of them`);
  }
}
