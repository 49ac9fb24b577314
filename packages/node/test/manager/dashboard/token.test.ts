import type { User, View } from "@waggle/swarm-state";
import { expect, test } from "vitest";
import { readUserToken, tokenOf, userTokenOf } from "../../../src/manager/dashboard/token.ts";

const userWith = (id: string, ...hashes: string[]) =>
  ({ id, keys: hashes.map((keyHash) => ({ keyHash, addedAtMs: 0 })) }) as Partial<User> as User;

function viewOf(key: string, ...users: User[]): View {
  const cluster = { joinSecrets: { manager: "m" }, keys: { userAuthority: { key } } };
  return {
    list: () => [cluster].values(),
    get: (_kind: string, id: string) => users.find((user) => user.id === id),
  } as unknown as View;
}

const [rita, ada] = [userWith("rita", "r"), userWith("ada", "a")];
const view = viewOf("key", rita, ada);
const token = userTokenOf(view, rita, 36)!;

test("the token of a user is valid only for that user and that expiry", () => {
  expect(readUserToken(view, token)).toEqual({ userId: "rita", keyHash: "r", expiresAtMs: 36 });
  const others = [token.replace("rita", "ada"), token.replace("_10_", "_zz_"), tokenOf(view)!, ""];
  for (const other of others) expect(readUserToken(view, other), other).toBeUndefined();
});

test("it stays when the user adds a key, and ends with the user's keys or the authority", () => {
  expect(readUserToken(viewOf("key", userWith("rita", "r", "new")), token)).toBeDefined();
  for (const later of [
    viewOf("key"),
    viewOf("key", userWith("rita", "new")),
    viewOf("new", rita),
  ]) {
    expect(readUserToken(later, token)).toBeUndefined();
  }
});
