import { ROLES } from "@waggle/swarm-state";
import type {
  Caller,
  SwarmStore,
  Transaction,
  User,
  UserInvitation,
  View,
} from "@waggle/swarm-state";
import { invitedUser, swarmStateVersion, userWithKey } from "@waggle/swarm-state/internal";
import {
  flag,
  list,
  number,
  oneOf,
  optional,
  record,
  userSchema,
} from "@waggle/swarm-state/schema";
import { requireCertificates } from "../../authority/secured-cluster.ts";
import { managersTooOld } from "../../control/managers-too-old.ts";
import type { ControlContext, ReadMethods, WriteMethods } from "../../control/method.ts";
import { validateName } from "../../control/validate/values.ts";
import { ControlError, invalid, precondition } from "../../errors.ts";
import { anyText } from "../../requests.ts";
import { checkGrant, forgetUploads, type Grant, grantTimes } from "./grants.ts";
import { INVITATION_VALIDITY_MS_MAX, USER_KEYS_MAX, USER_STACKS_MAX, USERS_MAX } from "./limits.ts";
import type { NewInvitation, UserReads, UserWrites } from "./api.ts";

type Request<Name extends keyof UserWrites> = Parameters<UserWrites[Name]>[0];

const USER_NAME = /^[a-z\d][\w.@-]{0,62}$/i;
const STACK_PATTERN = /^[a-z\d][\w-]{0,61}\*$/i;

const READ_STACKS_VERSION = 22;

const role = oneOf(ROLES);
const stacks = list(anyText, Infinity);
const inherits = optional(flag);
const invitation = record<NewInvitation>({ secretHash: anyText, validityMs: number() });

export const userReads: ReadMethods<UserReads> = {
  listUsers: (view) => [...view.list("user")],
};

export const userWrites: WriteMethods<UserWrites> = {
  createUser: {
    request: record<Request<"createUser">>({ name: anyText, role, stacks, invitation, inherits }),
    answer: userSchema,
    run: async (context, request) => {
      await prepare(context.store, (view) => creation(view, request));
      await context.store.update((tx) => create(tx, request, context));
      return requireUser(context.store.view(), request.name);
    },
  },
  updateUser: {
    request: record<Request<"updateUser">>({
      name: anyText,
      role: optional(role),
      stacks: optional(stacks),
      inherits,
    }),
    answer: userSchema,
    run: async ({ store }, request) => {
      await prepare(store, (view) => change(view, request));
      await store.update((tx) => {
        const grant = change(tx, request);
        checkGrant(tx, grant);
        tx.update({ ...grant.before, ...grant.after, addedStacks: grantTimes(tx, grant) });
      });
      return requireUser(store.view(), request.name);
    },
  },
  inviteUser: {
    request: record<Request<"inviteUser">>({ name: anyText, invitation, revokesKeys: flag }),
    answer: userSchema,
    run: async (context, request) => {
      await context.store.update((tx) => invite(tx, request, context));
      return requireUser(context.store.view(), request.name);
    },
  },
  acceptInvitation: {
    request: record<Request<"acceptInvitation">>({ secretHash: anyText, keyHash: anyText }),
    run: ({ store }, request) => store.update((tx) => accept(tx, request)),
  },
  removeUser: {
    request: record({ name: anyText }),
    run: ({ store }, { name }) => store.update((tx) => tx.delete("user", requireUser(tx, name).id)),
  },
};

function requireUser(view: View, name: string): User {
  const user = view.byName("user", name);
  if (user === undefined) throw new ControlError("not-found", `user ${name} not found`);
  return user;
}

function change(view: View, request: Request<"updateUser">): Grant & { readonly before: User } {
  const before = requireUser(view, request.name);
  const { role = before.role, stacks = role === "admin" ? [] : before.stacks } = request;
  const after = { name: before.name, ...rightsOf(view, { role, stacks }) };
  return { before, after, inherits: request.inherits === true };
}

/** Checks a grant and prepares it. Its own transaction checks it again. */
async function prepare(store: SwarmStore, grantOf: (view: View) => Grant): Promise<void> {
  const grant = await store.update((tx) => {
    const wanted = grantOf(tx);
    checkGrant(tx, wanted);
    return wanted;
  });
  await forgetUploads(store, grant);
}

function creation(view: View, request: Request<"createUser">): Grant {
  const { name, inherits = false } = request;
  if (!USER_NAME.test(name)) {
    throw invalid(
      `the name of a user has up to 63 letters, digits and ".-_@", and begins with a letter or digit; not ${JSON.stringify(name)}`,
    );
  }
  if (view.byName("user", name) !== undefined) {
    throw new ControlError(
      "already-exists",
      `user ${name} already exists. Nothing changed. \`swarm-node user invite ${name}\` prints a new invitation.`,
    );
  }
  if (view.count("user") >= USERS_MAX) {
    throw precondition(`a swarm has at most ${USERS_MAX} users. Nothing changed.`);
  }
  return { before: undefined, after: { name, ...rightsOf(view, request) }, inherits };
}

function create(tx: Transaction, request: Request<"createUser">, context: ControlContext): void {
  const grant = creation(tx, request);
  checkGrant(tx, grant);
  ensureUserAuthority(tx, context);
  tx.create({
    kind: "user",
    id: context.newId(),
    ...grant.after,
    addedStacks: grantTimes(tx, grant),
    keys: [],
    invitation: invitationOf(tx, request.invitation),
  });
}

function invite(tx: Transaction, request: Request<"inviteUser">, context: ControlContext): void {
  ensureUserAuthority(tx, context);
  const user = requireUser(tx, request.name);
  const keys = request.revokesKeys ? [] : user.keys;
  if (keys.length >= USER_KEYS_MAX) {
    throw precondition(
      `user ${user.name} already has ${USER_KEYS_MAX} keys. Nothing changed. Add --revoke to remove them.`,
    );
  }
  tx.update({ ...user, keys, invitation: invitationOf(tx, request.invitation) });
}

function accept(tx: Transaction, { secretHash, keyHash }: Request<"acceptInvitation">): void {
  // The response to an earlier attempt was lost.
  if (userWithKey(tx, keyHash) !== undefined) return;
  const user = invitedUser(tx, secretHash);
  if (user?.invitation === undefined || tx.nowMs >= user.invitation.expiresAtMs) {
    throw new ControlError("not-found", "the invitation is unknown, used or expired");
  }
  const keys = [...user.keys, { keyHash, addedAtMs: tx.nowMs }];
  tx.update({ ...user, keys, invitation: undefined });
}

/**
 * Creates the CA for user access if it is missing. There is none before the first user, and after
 * the rotation of a compromised root. Creating it revokes all existing user keys and invitations.
 */
function ensureUserAuthority(tx: Transaction, { crypto }: ControlContext): void {
  const cluster = requireCertificates(tx, "Inviting a user");
  if (cluster.keys.userAuthority !== undefined) return;
  if (crypto === undefined) {
    throw new ControlError("unimplemented", "this swarm has no certificates");
  }
  const { root, key } = crypto.createRoot();
  const userAuthority = { certificate: root.certificate, key };
  tx.update({ ...cluster, keys: { ...cluster.keys, userAuthority } });
  for (const user of [...tx.list("user")]) tx.update({ ...user, keys: [], invitation: undefined });
}

function invitationOf(tx: Transaction, { secretHash, validityMs }: NewInvitation): UserInvitation {
  if (!(validityMs > 0 && validityMs <= INVITATION_VALIDITY_MS_MAX)) {
    throw invalid("the validity of an invitation must be more than 0, and at most 30 days");
  }
  return { secretHash, expiresAtMs: tx.nowMs + validityMs };
}

function rightsOf(view: View, { role, stacks }: Omit<Caller, "name">): Omit<Caller, "name"> {
  if (role === "deploy" && stacks.length === 0) {
    throw invalid("the role deploy needs at least one stack: add --stack NAME");
  }
  if (role === "admin" && stacks.length > 0) {
    throw invalid("the role admin applies to the whole swarm, and has no stacks");
  }
  // An older manager would let this user read all stacks.
  if (role === "read" && stacks.length > 0 && swarmStateVersion(view) < READ_STACKS_VERSION) {
    throw managersTooOld(view, READ_STACKS_VERSION);
  }
  if (stacks.length > USER_STACKS_MAX) {
    throw invalid(`a user has at most ${USER_STACKS_MAX} stacks`);
  }
  for (const stack of stacks) {
    if (stack.includes("*")) validatePattern(stack);
    else validateName(stack);
  }
  return { role, stacks: [...new Set(stacks)].sort() };
}

function validatePattern(pattern: string): void {
  if (!STACK_PATTERN.test(pattern)) {
    throw invalid(
      `a pattern of stacks is the start of a name and one "*", such as shop-pr-*; not ${JSON.stringify(pattern)}`,
    );
  }
}
