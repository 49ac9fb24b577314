import { expect, it } from "vitest";
import { describeNoAnswer } from "../../src/cli/context.ts";

it.each([
  [
    "EACCES",
    /^this user is not allowed to open the node's socket \/s\. Run the command as .* or as root\.$/,
  ],
  ["ENOENT", /^no node answers at \/s \(failed\)\. Is `swarm-node run` running/],
])("explains %s", (code, text) => {
  expect(describeNoAnswer("/s", Object.assign(new Error("failed"), { code }))).toMatch(text);
});
