import type { Transaction } from "@waggle/swarm-state";
import { artifactIdOf, findArtifact, holdersOf } from "@waggle/swarm-state/internal";
import { blobReferenceSchema, digestSchema, flag, list, record } from "@waggle/swarm-state/schema";
import type { WriteMethods } from "../../control/method.ts";
import { invalid, precondition } from "../../errors.ts";
import { requestId } from "../../requests.ts";
import { isMajority } from "../../rules/artifact-copies.ts";
import { isRestricted } from "../../rules/ownership.ts";
import { mayUseArtifact } from "../users/access/service-rules.ts";
import type { ArtifactWrites } from "./api.ts";
import { ARTIFACT_BLOBS_MAX, ARTIFACTS_MAX } from "./limits.ts";

/**
 * A client's lookup extends the retention only if this much of it has passed, so that most lookups
 * write nothing.
 */
const ARTIFACT_RENEW_MS = 3_600_000;

type Request<Name extends keyof ArtifactWrites> = Parameters<ArtifactWrites[Name]>[0];

export const artifactWrites: WriteMethods<ArtifactWrites> = {
  createArtifact: {
    request: record<Request<"createArtifact">>({
      blobs: list(blobReferenceSchema, ARTIFACT_BLOBS_MAX),
      holders: list(requestId, ARTIFACT_BLOBS_MAX),
    }),
    run: ({ store }, request) => store.update((tx) => create(tx, request)),
  },
  updateArtifact: {
    request: record<Request<"updateArtifact">>({
      digest: digestSchema,
      nodeId: requestId,
      hasBlobs: flag,
    }),
    run: ({ store }, { digest, nodeId, hasBlobs }) =>
      store.update((tx) => {
        const artifact = findArtifact(tx, digest);
        if (artifact === undefined || artifact.holders.includes(nodeId) === hasBlobs) return;
        const others = holdersOf(tx, artifact).filter((id) => id !== nodeId);
        tx.update({ ...artifact, holders: hasBlobs ? [...others, nodeId] : others });
      }),
  },
  keepArtifact: {
    request: record<Request<"keepArtifact">>({ digest: digestSchema }),
    answer: flag,
    run: ({ store, caller }, { digest }) =>
      store.update((tx) => {
        const artifact = findArtifact(tx, digest);
        if (artifact === undefined) return false;
        if (isRestricted(caller) && !mayUseArtifact({ view: tx, caller }, digest)) return false;
        if (tx.nowMs - (artifact.unusedSinceMs ?? Infinity) >= ARTIFACT_RENEW_MS) {
          tx.update({ ...artifact, unusedSinceMs: undefined });
        }
        return isMajority(tx, artifact.holders);
      }),
  },
};

function create(tx: Transaction, { blobs, holders }: Request<"createArtifact">): void {
  const digest = blobs[0]?.digest;
  if (digest === undefined) throw invalid("an artifact needs a manifest");
  if (blobs.length > ARTIFACT_BLOBS_MAX) {
    throw invalid(`an image or bundle can have at most ${ARTIFACT_BLOBS_MAX - 2} layers`);
  }
  if (!isMajority(tx, holders)) {
    throw precondition("the managers changed during the upload. Nothing changed. Try again.");
  }
  const known = findArtifact(tx, digest);
  if (known !== undefined) {
    const all = [...new Set([...holdersOf(tx, known), ...holders])];
    tx.update({ ...known, holders: all, unusedSinceMs: undefined });
    return;
  }
  if (tx.count("artifact") >= ARTIFACTS_MAX) {
    throw precondition(
      `the managers store at most ${ARTIFACTS_MAX} images and bundles. Nothing changed. Unused ones are deleted after a day.`,
    );
  }
  tx.create({ kind: "artifact", id: artifactIdOf(digest), digest, blobs, holders });
}
