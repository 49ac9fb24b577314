import type { ServiceContext } from "./context.ts";
import { isProjectPath } from "./folders/paths.ts";

/**
 * Translates the SELinux options `z` and `Z` to container labels, because service mounts have no
 * field for them. Only host paths need them: volumes and the files of the project are always
 * labelled, and a node replaces Docker's socket by its own.
 */
export function relabelLabelsOf({
  project,
  service,
  isProcess,
  report,
}: ServiceContext): Record<string, string> {
  const labels: Record<string, string> = {};
  for (const [index, mount] of (isProcess ? [] : (service.volumes ?? [])).entries()) {
    const { type, source = "", target = "", bind: { selinux, recursive = "enabled" } = {} } = mount;
    const own = report.at("volumes", index);
    if (type !== "bind" || selinux === undefined) continue;
    if (source.endsWith("/docker.sock") || isProjectPath(project, mount, own.path)) continue;
    if (recursive === "enabled" && !/:|\{\{/.test(source + target)) {
      labels[`waggle.relabel.${target}`] = selinux;
    } else {
      own.refuse(
        `\`${selinux}\` has no effect with \`recursive\`, or with \`:\` or \`{{\` in a path. Remove it, and label ${source} with chcon on nodes with SELinux`,
      );
    }
  }
  return labels;
}
