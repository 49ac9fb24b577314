import { REQUEST_LENGTH_MAX } from "@waggle/swarm-identity";
import * as z from "zod";
import { grantSchema, knownManagersSchema } from "../../base/identity/identity.ts";

const request = z.string().max(REQUEST_LENGTH_MAX);

export const authorityCallSchema = z.discriminatedUnion("type", [
  /** `nodeId` counts only for a node without a certificate. */
  z.object({ type: z.literal("issue"), nodeId: z.string().max(64), request }),
  z.object({ type: z.literal("refresh"), request: request.optional() }),
  z.object({
    type: z.literal("complete-promotion"),
    raftId: z.number().int().positive(),
    address: z.string().max(300),
    stateVersion: z.number().int().positive(),
  }),
  z.object({ type: z.literal("retire-member") }),
]);

export const authorityAnswerSchema = grantSchema.extend({ managers: knownManagersSchema });

/** The calls of `renew/1`, one per connection. `CertificateService` of swarm-manager describes them. */
export type AuthorityCall = z.output<typeof authorityCallSchema>;
export type AuthorityAnswer = z.output<typeof authorityAnswerSchema>;

/** Sends a call to one manager. */
export type AskManager = (call: AuthorityCall) => Promise<AuthorityAnswer>;
