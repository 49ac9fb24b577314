import { lacksOwnUser, sharedUserOf, writablePathsOf } from "../../../rules/own-users.ts";
import { deployedServices } from "../../../rules/stack-members.ts";
import type { Hazard } from "../api.ts";
import type { TriedDeployment } from "./tried.ts";

/**
 * Finds the processes that get a user of their own, and keep a path to which they could write as
 * their old user. Such a program may start well, and fail only at its first write.
 */
export function changedUserHazards({ views, request }: TriedDeployment): Hazard[] {
  return deployedServices(views.after, request.name).flatMap(({ spec: { name, task } }) => {
    const old = views.before.byName("service", name)?.spec.task.container;
    if (task.container.ownUser === undefined || old === undefined || !lacksOwnUser(old)) return [];
    const paths = writablePathsOf(task.container).filter((path) =>
      writablePathsOf(old).includes(path),
    );
    if (paths.length === 0) return [];
    const user = sharedUserOf(old);
    return {
      code: "user-changed",
      message:
        `${name} gets an unprivileged user of its own, who cannot change the files that ${user} wrote to ${paths.join(", ")}.` +
        ` Set \`user\` to the owner of those files, as in \`user: ${user}\`. If it only reads them, mount them read-only.`,
    };
  });
}
