import { LIST_ITEMS_MAX, OPEN_ALERTS_MAX, WAITING_MESSAGES_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { flag, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Schema } from "../../helpers/schema/schema.ts";
import { longText, objectId, shortText } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";

/** The id of the only object of the kind `alerts`. */
export const ALERTS_ID: string = "alerts".padStart(25, "0");

/** A problem that has been reported to the webhook, but not yet reported as resolved. */
export interface OpenAlert {
  readonly key: string;
  /** Such as `node db-1`. */
  readonly subject: string;
  /** The cause of its first finding in `explain`. */
  readonly cause: string;
  /**
   * The causes already reported, such as `exit-1`. A new cause triggers another alert. If absent,
   * the alert covers all causes.
   */
  readonly causeCodes?: readonly string[] | undefined;
  readonly sinceMs: number;
  /**
   * Whether the problem recurred soon after it was resolved (flapping). It must then stay clear for
   * longer to count as resolved.
   */
  readonly hasReturned: boolean;
}

/**
 * The alert configuration and the alerts that the leader has sent. There is at most one such
 * object.
 */
export interface Alerts extends ObjectWithoutSpec {
  readonly kind: "alerts";
  /** Both URLs are secrets. The control API never returns them. */
  readonly webhookUrl?: string | undefined;
  readonly heartbeatUrl?: string | undefined;
  readonly open: readonly OpenAlert[];
  /** The messages that the webhook has not accepted yet, oldest first. `body` is JSON. */
  readonly waiting: readonly { readonly id: string; readonly body: string }[];
  /**
   * Rate limiter state: each message advances this time, and messages wait while it is too far in
   * the future.
   */
  readonly messagesUntilMs: number;
}

/** Schema of {@link Alerts}. */
export const alertsSchema: Schema<Alerts> = record<Alerts>({
  ...metaFields,
  kind: oneOf(["alerts"]),
  webhookUrl: optional(longText),
  heartbeatUrl: optional(longText),
  open: list(
    record<OpenAlert>({
      key: shortText,
      subject: shortText,
      cause: shortText,
      causeCodes: optional(list(shortText, LIST_ITEMS_MAX)),
      sinceMs: number(),
      hasReturned: flag,
    }),
    OPEN_ALERTS_MAX,
  ),
  waiting: list(record({ id: objectId, body: longText }), WAITING_MESSAGES_MAX),
  messagesUntilMs: number(),
});
