import { expect, test } from "vitest";
import { renderPage, shareDeclarations } from "../../api/render.ts";
import { parseReport } from "../../api/report.ts";

const store = `
  export interface Store { get(key: string): Entry }
  export interface Entry { readonly value: string }
  export function open(): Store;
`;

test("a report has each export, and no comments", () => {
  const report = parseReport(`
    import { KeyObject as Key } from "node:crypto";
    /** Left out. */
    export function seal(key: Key): void;
    export interface Box {}
    export function seal(key: Key, length: number): void;
    declare class Hidden {}
    export { Hidden as Shown };
    declare function lock(): void;
    export { lock, lock as close };
    export { Key };
  `);
  const page = renderPage("@test/keys", report);
  expect(parseReport(page.split(/```\w*/)[1]!)).toEqual(report);
  expect([...report.exports.keys()].sort()).toEqual([
    "Box",
    "Key",
    "Shown",
    "close",
    "lock",
    "seal",
  ]);
  expect(page).not.toContain("Left out");
});

test("a declaration that another entry point exports is imported from there", () => {
  const copied = `
    export function serve(store: Store): void;
    interface Store { get(key: string): Entry }
    interface Entry { readonly value: string }
  `;
  const reports = new Map([
    ["@test/store", parseReport(store)],
    ["@test/store/server", parseReport(copied)],
  ]);
  const shared = shareDeclarations(reports).get("@test/store/server");
  expect([...shared!.declarations.keys()]).toEqual(["serve"]);
  expect([...shared!.imports.keys()]).toEqual(["Store"]);
});
