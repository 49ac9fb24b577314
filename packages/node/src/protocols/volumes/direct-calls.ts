// The calls with which a manager lets one node fetch the changes of volumes from another:
//
//   manager → source   offer    the source answers with a ticket, which ends with this connection
//   manager → target   fetch    the target reports the bytes that arrive, and then the result
//   target  → source   redeem   the changes
import * as z from "zod";
import type { StreamTable } from "../../peer/streams/table.ts";
import { copyAnswer, copyRequest } from "./copy-calls.ts";
import { objectId, sentError } from "./format.ts";

export const ticketMessage = z.object({ ticket: z.string() });

/** The calls of `volume-offers/1`. */
export const OFFER_CALLS = {
  offer: {
    request: z.object({ copy: copyRequest.extend({ base: z.string() }), targetId: objectId }),
    receives: "conversation",
  },
  fetch: {
    request: ticketMessage.extend({
      copy: copyRequest,
      source: z.object({ id: objectId, address: z.string() }),
    }),
    // Each frame has the number of bytes so far, as text.
    receives: "conversation",
    answer: z.discriminatedUnion("outcome", [
      copyAnswer.extend({ outcome: z.literal("copied"), bytes: z.number() }),
      z.object({ outcome: z.literal("source-failed"), failure: sentError }),
      z.object({ outcome: z.literal("unreachable") }),
    ]),
  },
} as const satisfies StreamTable;

/** The call of `volume-changes/1`. */
export const CHANGE_CALLS = {
  redeem: { request: ticketMessage, receives: "bytes" },
} as const satisfies StreamTable;
