import { LIST_ITEMS_MAX } from "../limits.ts";
import { list, optional, record } from "../../helpers/schema/composites.ts";
import { matching, number, oneOf } from "../../helpers/schema/scalars.ts";
import type { Fields, Schema } from "../../helpers/schema/schema.ts";
import { requiredName } from "./fields.ts";
import { metaFields, type ObjectWithoutSpec } from "./meta.ts";

/** The roles of users, from the fewest rights to the most. */
export const ROLES = ["read", "deploy", "admin"] as const;

/** A user's role: read-only access, also deploying some stacks, or full access. */
export type Role = (typeof ROLES)[number];

/**
 * The user that a request comes from. A request without one, such as on the local socket, is an
 * administrator's.
 */
export interface Caller {
  readonly name: string;
  readonly role: Role;
  /**
   * The only stacks that the user sees, as names or patterns such as `shop-pr-*`. Empty for users
   * of the whole swarm. The role `read` has stacks since state version 22.
   */
  readonly stacks: readonly string[];
}

/** The key of one of a user's machines. */
export interface UserKey {
  /** SHA-256 of the public key, in hexadecimal digits. */
  readonly keyHash: string;
  readonly addedAtMs: number;
}

/** The permission to add one key to a user. */
export interface UserInvitation {
  /** SHA-256 of the secret, in hexadecimal digits. */
  readonly secretHash: string;
  readonly expiresAtMs: number;
}

/** A person or program that reaches the managers over TLS. */
export interface User extends ObjectWithoutSpec, Caller {
  readonly kind: "user";
  readonly keys: readonly UserKey[];
  /**
   * From when the user sees the past of a stack or pattern: the time of the grant, or the start of
   * a stack that ran then. Default: since the user was created.
   */
  readonly addedStacks?: readonly { readonly name: string; readonly sinceMs: number }[] | undefined;
  /** Absent once it was used. */
  readonly invitation?: UserInvitation | undefined;
}

const hash = matching(/^[0-9a-f]{64}$/, "a SHA-256 hash in hexadecimal digits");

const callerFields: Fields<Caller> = {
  name: requiredName,
  role: oneOf(ROLES),
  stacks: list(requiredName, LIST_ITEMS_MAX),
};

/** Schema of {@link Caller}. */
export const callerSchema: Schema<Caller> = record<Caller>(callerFields);

/** Schema of {@link User}. */
export const userSchema: Schema<User> = record<User>({
  ...metaFields,
  kind: oneOf(["user"]),
  ...callerFields,
  keys: list(record<UserKey>({ keyHash: hash, addedAtMs: number() }), LIST_ITEMS_MAX),
  addedStacks: optional(list(record({ name: requiredName, sinceMs: number() }), LIST_ITEMS_MAX)),
  invitation: optional(record<UserInvitation>({ secretHash: hash, expiresAtMs: number() })),
});
