// What a file says, but a stack would not get.
import type { Project } from "../model/project.ts";
import type { Diagnostics } from "./diagnostics.ts";
import { KEYS } from "./keys.ts";

/** Refuses the values of which the loader, like Compose, has dropped a part. */
export function refuseDroppedText({ model, notices }: Project, root: Diagnostics): void {
  const paths = Object.keys(model.services).flatMap((key) => [`services.${key}.`, `jobs.${key}.`]);
  for (const notice of notices) {
    const { droppedFrom: path } = notice;
    if (path === "" || paths.some((each) => path?.startsWith(each))) root.refuseNotice(notice);
  }
}

/** Refuses the keys that a `pre_start` step can only inherit from its service. */
export function refuseKeysOfSteps({ model }: Project, root: Diagnostics): void {
  const known = KEYS.services.each?.["pre_start"]?.keys ?? {};
  for (const [key, { pre_start: steps = [] }] of Object.entries(model.services)) {
    for (const [index, step] of steps.entries()) {
      for (const name of Object.keys(step)) {
        if (name in known || name.startsWith("x-")) continue;
        root
          .at("services", key, "pre_start", index, name)
          .refuse(
            "not supported in a step. Instead, set it in the service, or make the step a service that this one waits for with `condition: service_completed_successfully`",
          );
      }
    }
  }
}
