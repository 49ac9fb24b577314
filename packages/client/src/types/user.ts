import type { MetaJson } from "./common.ts";

/** What a user may do. The role `read` without stacks sees the whole swarm. */
export interface UserRightsJson {
  readonly Role: "read" | "deploy" | "admin";
  readonly Stacks: readonly string[];
}

/** An item of `GET /users`. */
export interface UserJson extends MetaJson, UserRightsJson {
  readonly Name: string;
  /** One for each invitation that was used. `Hash` is the SHA-256 of the public key. */
  readonly Keys: readonly { readonly Hash: string; readonly AddedAt: string }[];
  /** Absent unless an invitation is unused. */
  readonly InvitationExpiresAt?: string | undefined;
}

/** The body of `POST /users/{name}/invite`. */
export interface InviteRequestJson {
  /** The validity in nanoseconds. Default: a day. */
  readonly Validity?: number | undefined;
  /** Removes the keys that the user has. */
  readonly Revoke?: boolean | undefined;
}

/** The body of `POST /users/{name}/update`. Omitted fields stay as they are. */
export interface UserUpdateJson extends Partial<UserRightsJson> {
  /**
   * Gives the user what removed stacks of the same names have left, such as variables and volumes.
   * Without it, such a request is refused.
   */
  readonly Inherit?: boolean | undefined;
}

/** The body of `POST /users/create`. */
export interface UserRequestJson
  extends Pick<InviteRequestJson, "Validity">, Pick<UserUpdateJson, "Inherit"> {
  readonly Name: string;
  readonly Role: UserRightsJson["Role"];
  readonly Stacks?: readonly string[] | undefined;
}

/** A new invitation. It cannot be read again. */
export interface InvitationJson {
  readonly User: UserJson;
  /** The text for `swarm-node context add`. */
  readonly Invitation: string;
  /** The manager addresses that the invitation contains, as `host:port`. */
  readonly Managers: readonly string[];
}

/** The response of `GET /whoami`. */
export interface WhoAmIJson extends UserRightsJson {
  /** Empty on a node's own socket. */
  readonly Name: string;
  /** The addresses at which the managers accept users' TLS connections, as `host:port`. */
  readonly Managers: readonly string[];
}
