import { describe, expect, it } from "vitest";
import { readSshAddress, sshTarget } from "../../src/contexts/addresses.ts";

describe("an address", () => {
  it.each([
    ["ssh://deploy@host", ["--", "deploy@host"]],
    ["me@corp.example@[fd00::1]:22", ["-p", "22", "--", "me@corp.example@fd00::1"]],
    ["ssh://alias/run/node.sock", ["--", "alias"]],
  ])("%s names a machine for ssh", (text, target) => {
    expect(sshTarget(readSshAddress(text))).toEqual(target);
  });

  it.each(["", "-v", "ssh://-v", "-v@a", "a@-v", "a b", "a:0", "a:70000", "tcp://a", "a$b"])(
    "%j is refused",
    (text) => expect(() => readSshAddress(text)).toThrow("is not the address of a machine"),
  );
});
