import { type Connection, pathOf } from "./connection.ts";
import type { CallOptions } from "./options.ts";
import type {
  InvitationJson,
  InviteRequestJson,
  UserJson,
  UserRequestJson,
  UserRightsJson,
  WhoAmIJson,
} from "./types/user.ts";

/** The users that reach the managers over TLS. All calls except `whoAmI` need an administrator. */
export interface Users {
  list(options?: CallOptions): Promise<UserJson[]>;
  /** Creates a user with a first invitation. */
  create(user: UserRequestJson, options?: CallOptions): Promise<InvitationJson>;
  /** What is absent stays. If the user loses a right, the user's connections close. */
  update(name: string, rights: Partial<UserRightsJson>, options?: CallOptions): Promise<UserJson>;
  /** Creates an invitation for one more key. It replaces an unused one. */
  invite(name: string, request?: InviteRequestJson, options?: CallOptions): Promise<InvitationJson>;
  /** Also closes the user's connections. */
  remove(name: string, options?: CallOptions): Promise<void>;
  /** The user of this client. */
  whoAmI(options?: CallOptions): Promise<WhoAmIJson>;
}

export function createUsers(http: Connection): Users {
  const path = (name: string): string => pathOf("/users", name);
  return {
    list: (options) => http.json("GET", "/users", options),
    create: (body, options) => http.json("POST", "/users/create", { ...options, body }),
    update: (name, body, options) =>
      http.json("POST", `${path(name)}/update`, { ...options, body }),
    invite: (name, body, options) =>
      http.json("POST", `${path(name)}/invite`, { ...options, body }),
    remove: (name, options) => http.send("DELETE", path(name), options),
    whoAmI: (options) => http.json("GET", "/whoami", options),
  };
}
