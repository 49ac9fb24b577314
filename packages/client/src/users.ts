import type { Connection } from "./connection.ts";
import { endpoints } from "./endpoints/table.ts";
import type { CallOptions } from "./options.ts";
import type {
  InvitationJson,
  InviteRequestJson,
  UserJson,
  UserRequestJson,
  UserUpdateJson,
  WhoAmIJson,
} from "./types/user.ts";

/** The users that reach the managers over TLS. All calls except `whoAmI` need an administrator. */
export interface Users {
  list(options?: CallOptions): Promise<UserJson[]>;
  /** Creates a user with a first invitation. */
  create(user: UserRequestJson, options?: CallOptions): Promise<InvitationJson>;
  /**
   * Changes a user's rights. Omitted fields are unchanged. If the user loses a right, the user's
   * connections close.
   */
  update(name: string, rights: UserUpdateJson, options?: CallOptions): Promise<UserJson>;
  /** Creates an invitation for one more key. It replaces an unused one. */
  invite(name: string, request?: InviteRequestJson, options?: CallOptions): Promise<InvitationJson>;
  /** Removes a user and closes the user's connections. */
  remove(name: string, options?: CallOptions): Promise<void>;
  /** The user of this client. */
  whoAmI(options?: CallOptions): Promise<WhoAmIJson>;
}

export function createUsers(http: Connection): Users {
  return {
    list: (options = {}) => http.call(endpoints.listUsers, options),
    create: (body, options) => http.call(endpoints.createUser, { ...options, body }),
    update: (name, body, options) =>
      http.call(endpoints.updateUser, { ...options, params: { id: name }, body }),
    invite: (name, body, options) =>
      http.call(endpoints.inviteUser, { ...options, params: { id: name }, body }),
    remove: (name, options) =>
      http.call(endpoints.removeUser, { ...options, params: { id: name } }),
    whoAmI: (options = {}) => http.call(endpoints.whoAmI, options),
  };
}
