import { expect, test } from "vitest";
import { translate, web } from "./support.ts";

test.each([
  "docker-volume-backup.stop-during-backup=true",
  "docker-volume-backup.stop-during-backup=nightly",
  "docker-volume-backup.stop-during-backup-no-restart=true",
  "stack-back.volumes.stop-during-backup=true",
  "nautical-backup.stop-before-backup=true",
  "nautical-backup.enable=true",
  "bckupr.stop=true",
  "bckupr.volumes=rows",
  "restic-stop=true",
])("the label %s is refused by its name", async (label) => {
  await expect(translate(web(`labels: ["${label}"]`))).rejects.toThrow(
    `labels.${label.split("=")[0]}: a backup tool cannot`,
  );
});

test.each([
  "docker-volume-backup.stop-during-backup=false",
  "docker-volume-backup.archive-pre=dump",
  "nautical-backup.enable=true, nautical-backup.stop-before-backup=false",
])("a container with %s is not stopped, and is accepted", async (labels) => {
  expect((await translate(web(`labels: [${labels}]`))).notices).toEqual([]);
});
