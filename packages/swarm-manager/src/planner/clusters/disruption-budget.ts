import type { Service, Task, View } from "@waggle/swarm-state";
import { updateConfigOf } from "../updater/update-progress.ts";
import { clusterMembers, isMissing, type ClusterMember } from "./members.ts";

/**
 * From when an update may stop the task whose place `successor` takes. A deployment has checked the
 * other members before it wrote the service. But one can fail while the image is fetched, and users
 * also update services manually.
 */
export function disruptionAllowedAtMs(view: View, service: Service, successor: Task): number {
  if (updateConfigOf(service).parallelism !== 1) return 0;
  const members = clusterMembers(view, service.spec);
  const own = members.find(({ live }) => live.some(({ id }) => id === successor.id));
  if (own === undefined) return 0;
  // Members stop in order. Otherwise one plan could stop two members, each of which sees the other
  // one running.
  const isBehind = !isMissing(own) && members.slice(0, members.indexOf(own)).some(isAboutToStop);
  const others = members.filter((member) => member !== own);
  return isBehind ? Infinity : Math.max(0, ...others.map(({ steadyAtMs }) => steadyAtMs));
}

function isAboutToStop({ running, live }: ClusterMember): boolean {
  return running !== undefined && live.some(({ status }) => status.state === "ready");
}
