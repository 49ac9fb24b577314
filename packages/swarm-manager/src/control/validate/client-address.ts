import { CLIENT_ADDRESS_LABEL as LABEL, type ServiceSpec } from "@waggle/swarm-state";
import { ControlError } from "../../errors.ts";

/** Checks the label that keeps the addresses of clients. @throws ControlError `invalid-argument` */
export function validateClientAddress({ labels, endpoint }: ServiceSpec): void {
  const value = labels[LABEL];
  if (value === undefined) return;
  if (value !== "keep") throw invalid("must have the value keep");
  if (endpoint?.ports.some(({ publishMode }) => publishMode === "ingress") !== true)
    throw invalid(
      "needs a port that is published in mode ingress: publish one, or remove the label",
    );
  if (labels["waggle.proxy-protocol"] !== undefined)
    throw invalid("cannot be combined with waggle.proxy-protocol: remove one of them");
}

function invalid(problem: string): ControlError {
  return new ControlError("invalid-argument", `the label ${LABEL} ${problem}`);
}
