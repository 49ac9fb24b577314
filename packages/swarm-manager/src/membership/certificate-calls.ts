import {
  integer,
  issuerSchema,
  number,
  oneOf,
  optional,
  record,
  type Schema,
  text,
  trustSchema,
  variants,
} from "@waggle/swarm-state/schema";
import type { Trust } from "@waggle/swarm-state";
import type { CertificateRequester, NodeChain } from "../authority/issue.ts";
import { PEM_LENGTH_MAX } from "../authority/limits.ts";
import { anyText, requestId } from "../requests.ts";

/** The certificate authority's response to a node. */
export interface Grant {
  readonly trust: Trust;
  readonly certificate?: NodeChain | undefined;
}

/** A promoted node whose Raft member has started. */
export interface Promotion {
  readonly raftId: number;
  readonly address: string;
  readonly stateVersion: number;
}

/** The calls to the leader that `CertificateService` makes. */
export interface CertificateCalls {
  readonly issueCertificate: {
    readonly request: Schema<{
      readonly applicant: CertificateRequester;
      readonly request: string;
    }>;
    readonly answer: Schema<Grant>;
  };
  readonly completePromotion: { readonly request: Schema<Promotion & { readonly nodeId: string }> };
  readonly retireMember: {
    readonly request: Schema<{ readonly nodeId: string }>;
    readonly answer: Schema<Grant>;
  };
}

const grant = record<Grant>({
  trust: trustSchema,
  certificate: optional(record<NodeChain>({ chain: anyText, issuer: issuerSchema })),
});

export const CERTIFICATE_CALLS: CertificateCalls = {
  issueCertificate: {
    request: record({
      applicant: variants<CertificateRequester, "type">("type", {
        member: {
          schema: record({
            type: oneOf(["member"]),
            nodeId: requestId,
            keyHash: text(64),
            notBeforeMs: optional(number()),
          }),
        },
        new: { schema: record({ type: oneOf(["new"]), nodeId: requestId }) },
        "shared-secret": { schema: record({ type: oneOf(["shared-secret"]), nodeId: requestId }) },
      }),
      request: text(PEM_LENGTH_MAX),
    }),
    answer: grant,
  },
  completePromotion: {
    request: record({
      nodeId: requestId,
      raftId: integer(1),
      address: text(300),
      stateVersion: integer(1),
    }),
  },
  retireMember: { request: record({ nodeId: requestId }), answer: grant },
};
