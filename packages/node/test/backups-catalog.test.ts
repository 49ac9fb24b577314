import { expect, test } from "vitest";
import { chooseBackup, type ListedBackup } from "../src/backups/bucket/catalog.ts";

const URL = "s3://bucket/prod";

function backup(
  id: string,
  Status: ListedBackup["Status"] = "complete",
  year = 2027,
): ListedBackup {
  return { Name: `${year}0115T030000Z-${id}.backup`, Time: "", Bytes: 1, Status };
}

test("the last checked backup is chosen by its number, whatever the clocks said", () => {
  const all = [backup("a-9", "complete", 2099), backup("a-11", "unchecked"), backup("a-10")];
  expect(chooseBackup(all, URL)).toBe(all[2]);
});

test.each([
  [[backup("a-1"), backup("b-2")], /several swarms.*a-1.* or .*b-2/],
  [[backup("a-1"), backup("a-2", "partial")], /is partial.*a-2.* or .*a-1/],
  [[backup("a-1", "unchecked")], /no checked backup/],
])("in doubt, the user must name the backup (%#)", (all, message) => {
  expect(() => chooseBackup(all, URL)).toThrow(message);
  for (const each of all) expect(chooseBackup(all, URL, each.Name)).toBe(each);
  expect(() => chooseBackup(all, URL, "x.backup")).toThrow("has no backup x.backup");
});
