import type { ContainerSpec, FileReference, TaskSpec, View } from "@waggle/swarm-state";
import {
  artifactsOf,
  findArtifact,
  STORED_IMAGE_HOST,
  storedImageDigest,
} from "@waggle/swarm-state/internal";
import { ControlError, invalid } from "../errors.ts";

/**
 * Checks that the networks, secrets, configs and artifacts of a service exist. Call it in the
 * transaction that writes the service.
 * @throws ControlError `invalid-argument`, `not-found` with Docker's text.
 */
export function validateReferences(view: View, { container, networks = [] }: TaskSpec): void {
  for (const { networkId } of networks) {
    const network = view.get("network", networkId);
    if (network === undefined) {
      throw new ControlError("not-found", `network ${networkId} not found`);
    }
    if (network.spec.ingress) {
      throw invalid(
        `Service cannot be explicitly attached to the ingress network "${network.spec.name}"`,
      );
    }
  }
  validateFiles(view, "secret", container.secrets ?? []);
  validateFiles(view, "config", container.configs ?? []);
  validateArtifacts(view, container);
}

function validateArtifacts(view: View, container: ContainerSpec): void {
  const { image } = container;
  if (image.startsWith(`${STORED_IMAGE_HOST}/`) && storedImageDigest(image) === undefined) {
    throw invalid(`the image ${image} is in the managers' store, so its name needs a digest`);
  }
  const missing = artifactsOf(container).find((digest) => findArtifact(view, digest) === undefined);
  if (missing !== undefined) {
    throw invalid(
      `the managers store no image or bundle ${missing}: upload it with \`swarm-node deploy\``,
    );
  }
}

/** Whether the networks, secrets and configs of an earlier spec still exist. */
export function hasReferences(view: View, spec: TaskSpec): boolean {
  try {
    validateReferences(view, spec);
    return true;
  } catch (error) {
    if (error instanceof ControlError) return false;
    throw error;
  }
}

function validateFiles(
  view: View,
  kind: "secret" | "config",
  references: readonly FileReference[],
): void {
  const missing = references.filter(({ id, name }) => view.get(kind, id)?.spec.name !== name);
  if (missing.length > 0) {
    const names = missing.map(({ name }) => name).join(", ");
    throw invalid(`${kind}${missing.length === 1 ? "" : "s"} not found: ${names}`);
  }
  const targets = new Map<string, string>();
  for (const { name, file } of references) {
    if (file.name === "") throw invalid(`malformed ${kind} reference, no target provided`);
    const other = targets.get(file.name);
    if (other !== undefined) {
      throw invalid(
        `${kind} references '${other}' and '${name}' have a conflicting target: '${file.name}'`,
      );
    }
    targets.set(file.name, name);
  }
}
