// The harm that a deployment can do to a folder which is a volume.
import type { HazardJson } from "@waggle/client";
import type { Project } from "../../model/project.ts";
import type { FolderVolume } from "../translation.ts";
import { choiceText } from "./choices.ts";
import type { ProjectFolders } from "./folders.ts";

/** The volumes of the folders, each with a hazard if it would not get the changes of its folder. */
export function withChangeHazards(project: Project, folders: ProjectFolders): FolderVolume[] {
  return folders.volumes.map((volume) => {
    if (!folders.isChanged(volume)) return volume;
    const { shown, name } = volume;
    const Message =
      `${shown} has changed on this machine, but the services would keep the files in its volume ${name}, which is filled only once. ` +
      `If it is code, write ${choiceText(project, shown, "files")}. If it is data, write ${choiceText(project, shown, "volume")}.`;
    return { ...volume, changeHazard: { Code: "files-left-behind", Message } };
  });
}

/** A hazard for each mounted volume whose path would be sent as files instead. */
export function leftVolumeHazards(project: Project, folders: ProjectFolders): HazardJson[] {
  return folders.leftVolumes.map(({ shown, name }) => ({
    Code: "data-replaced",
    Message:
      `${shown} would change from a volume to read-only files. The services would no longer see what they wrote there, which stays in the volume ${name}. ` +
      `To keep the volume, write ${choiceText(project, shown, "volume")}.`,
  }));
}
