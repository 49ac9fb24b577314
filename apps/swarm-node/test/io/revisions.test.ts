import type { RevisionJson } from "@waggle/client";
import stringWidth from "string-width";
import { expect, test } from "vitest";
import { renderHistory } from "../../src/io/revisions.ts";

const Commit = "1a2b3c4d".repeat(5);
const revision = (parts: Partial<RevisionJson>): RevisionJson => ({
  Number: 1,
  CreatedAt: new Date(Date.now() - 45 * 60_000).toISOString(),
  Author: "ana",
  State: "deployed",
  ...parts,
});

test("the history marks a tree that was dirty, or whose state is not known", () => {
  const text = renderHistory(
    [true, false, undefined].map((Clean) =>
      revision({ Source: { Commit, Clean, Message: "Fix" } }),
    ),
  );
  expect(text.match(/1a2b\S+(?= +Fix$)/gm)).toEqual(["1a2b3c4", "1a2b3c4-dirty", "1a2b3c4?"]);
});

test("a pipe gets one line for each revision, and the later columns at its end", () => {
  const [Author, Message] = ["a".repeat(256), "b".repeat(256)];
  const Failure = { Service: "shop_web", Message };
  const Source = { Commit, Clean: true, Message };
  const failed = revision({ Author, State: "failed", Failure, Source });
  const lines = renderHistory([failed], { isTerminal: false }).trimEnd().split("\n");
  expect(lines.map((line) => line.split(/ {2,}/))).toEqual([
    ["REVISION", "CREATED", "AUTHOR", "STATE", "FAILURE", "COMMIT", "MESSAGE"],
    ["1", "45 minutes ago", Author, "failed", `shop_web: ${Message}`, "1a2b3c4", Message],
  ]);
});

test("in a terminal, the history fits 120 columns, and has the whole of each failure", () => {
  const Message = `${"no such table ".repeat(20)}end`;
  const text = renderHistory(
    [
      revision({ State: "failed", Failure: { Service: "shop_web", Message } }),
      revision({
        Author: "a".repeat(256),
        RollbackTo: 1_000,
        Source: { Commit, Clean: false, Message: "蜂".repeat(200) },
      }),
    ],
    { isTerminal: true },
  );
  expect(Math.max(...text.split("\n").map((line) => stringWidth(line)))).toBeLessThanOrEqual(120);
  expect(text).toContain("蜂…\n");
  expect(text.replaceAll("\n ", "")).toContain(`Revision 1 failed at shop_web: ${Message}`);
});

test("the history says which service has kept its image", () => {
  const Message = "stays on the image db:16 of revision 2";
  const KeptImages = [{ Service: "shop_db", Revision: 2, Reason: "ran-well", Message }] as const;
  const rollback = revision({ Number: 3, RollbackTo: 1, KeptImages });
  expect(renderHistory([rollback], { isTerminal: true })).toContain(
    `In revision 3, shop_db ${Message}`,
  );
  expect(renderHistory([rollback], { isTerminal: false })).toMatch(
    /MESSAGE +KEPT IMAGES\n.* shop_db stays on the image db:16 of revision 2\n$/,
  );
});
