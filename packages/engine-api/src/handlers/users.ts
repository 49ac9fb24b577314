import type { InvitationJson, UserJson, WhoAmIJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { ROLES, type User } from "@waggle/swarm-state";
import { requireControl } from "../control/control.ts";
import { EngineApiError, unimplemented } from "../errors.ts";
import { readJson } from "../http/body.ts";
import type { ExchangeFor, ReplyFor } from "../http/endpoint-handler.ts";
import { empty, type Exchange, json, type JsonReply, listOf } from "../http/exchange.ts";
import { field, record } from "../json/record.ts";
import { toTime } from "../json/times.ts";
import { duration, flag, invalid, nullable, text, texts, enumeration } from "../json/values.ts";
import { writeMeta } from "../objects/meta.ts";
import type { Router } from "../server/router.ts";

const DEFAULT_VALIDITY_MS = 86_400_000;

const role = enumeration(invalid("role"), ROLES);
const validityMs = field("Validity", nullable(duration));
const inherits = field("Inherit", nullable(flag));

const createRequest = record("UserRequest", {
  fields: {
    name: field("Name", text),
    role: field("Role", role),
    stacks: field("Stacks", texts),
    inherits,
    validityMs,
  },
  isStrict: true,
});

const updateRequest = record("UserRights", {
  fields: {
    role: field("Role", nullable(role)),
    stacks: field("Stacks", nullable(texts)),
    inherits,
  },
  isStrict: true,
});

const inviteRequest = record("InviteRequest", {
  fields: { validityMs, revokesKeys: field("Revoke", flag) },
  isStrict: true,
});

/** Users and their invitations. Not part of Docker's API. */
export function addUserHandlers(router: Router): void {
  router.serve(endpoints.whoAmI, "read", whoAmI);
  router.serve(endpoints.listUsers, "admin", async ({ ports }) =>
    listOf(await requireControl(ports).listUsers(), writeUser),
  );
  router.serve(endpoints.createUser, "admin", create);
  router.serve(endpoints.updateUser, "admin", update);
  router.serve(endpoints.inviteUser, "admin", inviteAgain);
  router.serve(endpoints.removeUser, "admin", async (exchange) => {
    await requireControl(exchange.ports).removeUser({ name: otherUser(exchange, "remove") });
    return empty();
  });
}

function whoAmI({ caller, ports }: ExchangeFor<"whoAmI">): ReplyFor<"whoAmI"> {
  return json({
    Name: caller?.name ?? "",
    Role: caller?.role ?? "admin",
    Stacks: caller?.stacks ?? [],
    Managers: ports.users?.()?.addresses() ?? [],
  } satisfies WhoAmIJson);
}

async function create(exchange: ExchangeFor<"createUser">): Promise<ReplyFor<"createUser">> {
  const control = requireControl(exchange.ports);
  const body = await readJson(exchange.request);
  const { validityMs = DEFAULT_VALIDITY_MS, ...user } = createRequest.read(body, "");
  return invite(exchange, (secretHash) =>
    control.createUser({ ...user, invitation: { secretHash, validityMs } }),
  );
}

async function update(exchange: ExchangeFor<"updateUser">): Promise<ReplyFor<"updateUser">> {
  const control = requireControl(exchange.ports);
  const rights = updateRequest.read(await readJson(exchange.request), "");
  return json(
    writeUser(await control.updateUser({ ...rights, name: otherUser(exchange, "change") })),
  );
}

async function inviteAgain(exchange: ExchangeFor<"inviteUser">): Promise<ReplyFor<"inviteUser">> {
  const control = requireControl(exchange.ports);
  const body = await readJson(exchange.request);
  const { validityMs = DEFAULT_VALIDITY_MS, revokesKeys } = inviteRequest.read(body, "");
  const name = revokesKeys ? otherUser(exchange, "revoke") : exchange.params.id;
  return invite(exchange, (secretHash) =>
    control.inviteUser({ name, revokesKeys, invitation: { secretHash, validityMs } }),
  );
}

async function invite(
  { ports }: Exchange,
  store: (secretHash: string) => Promise<User>,
): Promise<JsonReply<InvitationJson>> {
  const users = ports.users?.();
  if (users === undefined) throw unimplemented("this node cannot invite users");
  const { user, text, addresses } = await users.invite(store);
  const answer: InvitationJson = { User: writeUser(user), Invitation: text, Managers: addresses };
  return json(answer, 201);
}

/**
 * Returns the user in the path, who must not be the caller. That change would close the connection
 * before the response, and lock the caller out.
 */
function otherUser({ params, caller }: Exchange, verb: string): string {
  const name = params["id"] ?? "";
  if (name.toLowerCase() !== caller?.name.toLowerCase()) return name;
  throw new EngineApiError(
    409,
    `you cannot ${verb} your own user. Nothing changed. Ask another administrator, or run the command on a manager`,
  );
}

function writeUser(user: User): UserJson {
  return {
    ...writeMeta(user),
    Name: user.name,
    Role: user.role,
    Stacks: user.stacks,
    Keys: user.keys.map(({ keyHash, addedAtMs }) => ({
      Hash: keyHash,
      AddedAt: toTime(addedAtMs),
    })),
    InvitationExpiresAt: user.invitation && toTime(user.invitation.expiresAtMs),
  };
}
