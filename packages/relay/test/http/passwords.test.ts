import { expect, test } from "vitest";
import { REFUSALS } from "../../src/http/local-responses.ts";
import { PasswordProcess } from "../../src/http/routing/password-process.ts";
import { BasicAuthenticator } from "../../src/http/routing/passwords.ts";
import { PASSWORD_CHECKS_MAX } from "../../src/limits.ts";
import { SHOP } from "./support.ts";

const HASH = `$2y$05$${"a".repeat(53)}`;
const ROUTE = { ...SHOP, htpasswd: `# users\r\nann:${HASH}\r\n` };
const basic = (text: string): string => `Basic ${Buffer.from(text).toString("base64")}`;

/** Each user's password is `right`. */
function setUp(): { passwords: BasicAuthenticator; compared: string[] } {
  const compared: string[] = [];
  const passwords = new BasicAuthenticator({
    compare: ({ password, isKnown }) => {
      compared.push(password);
      return Promise.resolve(isKnown && password === "right");
    },
  });
  return { passwords, compared };
}

test("compares a right password once, until the users change", async () => {
  const { passwords, compared } = setUp();
  const check = async (route = ROUTE) => passwords.check(route, basic("ann:right"), "client");
  expect(await Promise.all([check(), check()])).toEqual([undefined, undefined]);
  expect(await check({ ...ROUTE })).toBeUndefined();
  expect(compared).toHaveLength(1);
  expect(await check({ ...ROUTE, htpasswd: `bob:${HASH}` })).toBe(REFUSALS.password);
});

test.for(["", "ann:right", `ann:${HASH.replace("05", "15")}`, `#ann:${HASH}`])(
  "lets no user in with the text %j",
  (htpasswd) => {
    expect(setUp().passwords.check({ ...SHOP, htpasswd }, basic("ann:right"), "client")).toBe(
      REFUSALS.password,
    );
  },
);

test("a client with many guesses leaves room for others, and routes take turns", async () => {
  const { passwords, compared } = setUp();
  const guesses = Array.from({ length: 100 }, async (_, at) =>
    passwords.check(ROUTE, basic(`ann:${at}`), "guesser"),
  );
  expect(
    await passwords.check({ ...ROUTE, id: "other" }, basic("ann:right"), "user"),
  ).toBeUndefined();
  const checked = (await Promise.all(guesses)).filter(
    (verdict) => verdict !== REFUSALS.manyPasswords,
  );
  expect(checked).toHaveLength(Math.ceil(PASSWORD_CHECKS_MAX / 5));
  expect(compared.indexOf("right")).toBe(1);
});

test.for(["/no/such/program", "false"])(
  "refuses if the process for hashes fails: %s",
  async (program) => {
    const passwords = new BasicAuthenticator(new PasswordProcess([program]));
    for (let count = 0; count < 2; count++) {
      expect(await passwords.check(ROUTE, basic("ann:right"), "client")).toBe(REFUSALS.noCheck);
    }
  },
);
