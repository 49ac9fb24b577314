import { expect, test } from "vitest";
import { isSocketError, SocketError, toSocketError } from "../../src/node/errors.ts";

test.each([
  ["ENOTFOUND", "unreachable"],
  ["EADDRINUSE", "address-in-use"],
  ["ECONNRESET", "broken"],
  [undefined, "broken"],
])("%s of the platform is %s", (code, expected) => {
  const cause = Object.assign(new Error("why"), { code });
  const error = toSocketError(cause);
  expect(error).toMatchObject({ code: expected, message: "why", cause });
  expect(isSocketError(error)).toBe(true);
});

test("the error of each address of a host is reported", () => {
  const errors = [new Error("refused at one"), new Error("refused at another")];
  const cause = Object.assign(new AggregateError(errors), { code: "ECONNREFUSED" });
  const message = "refused at one; refused at another";
  expect(toSocketError(cause)).toMatchObject({ code: "refused", message });
});

test("an error of this package is not wrapped", () => {
  const error = new SocketError("closed", "why");
  expect(toSocketError(error)).toBe(error);
  expect(isSocketError(toSocketError("no error"))).toBe(true);
  expect(isSocketError(new Error("why"))).toBe(false);
});
