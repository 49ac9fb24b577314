import { type Service, type View, type Volume, volumeNamed } from "@waggle/swarm-state";
import { STACK_LABEL } from "@waggle/swarm-state/internal";
import { asksForFailover } from "../../rules/failover.ts";
import { deployedServices } from "../../rules/stack-members.ts";
import { volumesOf } from "../volumes/consumers.ts";

/** The volumes of the service and of its stack that ask for automatic failover. */
export function protectedVolumesOf(view: View, service: Service): Volume[] {
  if (view.countBy("volume", "state", "standby") === 0) return [];
  const stack = service.spec.labels[STACK_LABEL];
  const asking = stack === undefined ? [] : deployedServices(view, stack);
  const names = [service, ...asking.filter(({ spec }) => asksForFailover(spec))].flatMap((each) =>
    volumesOf(view, each),
  );
  return [...new Set(names)]
    .flatMap((name) => volumeNamed(view, name) ?? [])
    .filter(({ standby }) => standby?.settings?.failover !== undefined);
}
