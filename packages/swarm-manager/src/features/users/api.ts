import type { Caller, Role, User } from "@waggle/swarm-state";

/** An invitation. The managers get only the hash of its secret. */
export interface NewInvitation {
  /** SHA-256, in hexadecimal digits. */
  readonly secretHash: string;
  readonly validityMs: number;
}

/** Reads of users. */
export interface UserReads {
  listUsers(): Promise<readonly User[]>;
}

/** Writes of users. `name` is the complete name of a user, in any case. */
export interface UserWrites {
  /**
   * Fails with `failed-precondition` if a removed stack has left variables, volumes or secrets
   * under one of the user's names, unless `inherits` gives them to the user.
   */
  createUser(
    request: Caller & {
      readonly invitation: NewInvitation;
      readonly inherits?: boolean | undefined;
    },
  ): Promise<User>;
  /**
   * Updates a user. Omitted fields are unchanged, except that an administrator has no stacks. New
   * stacks are checked as in `createUser`.
   */
  updateUser(request: {
    readonly name: string;
    readonly role?: Role | undefined;
    readonly stacks?: readonly string[] | undefined;
    readonly inherits?: boolean | undefined;
  }): Promise<User>;
  /** Replaces the user's invitation. `revokesKeys` also removes all keys that the user has. */
  inviteUser(request: {
    readonly name: string;
    readonly invitation: NewInvitation;
    readonly revokesKeys: boolean;
  }): Promise<User>;
  /**
   * Adds the key to the invited user, and ends the invitation. Fails with `not-found` if it is
   * unknown, used or expired.
   */
  acceptInvitation(request: {
    readonly secretHash: string;
    readonly keyHash: string;
  }): Promise<void>;
  removeUser(request: { readonly name: string }): Promise<void>;
}
