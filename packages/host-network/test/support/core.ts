import { takeChanges } from "../../src/core/compare.ts";
import type { HostConfig } from "../../src/core/config.ts";
import { HostResources } from "../../src/core/host-resources.ts";
import { NetworkModel } from "../../src/core/model.ts";
import { planOf } from "../../src/core/plan.ts";
import type { CommandPlan } from "../../src/core/plan.ts";
import { finish } from "../../src/core/steps.ts";
import type { NetworkChange } from "../../src/index.ts";

export const config: HostConfig = {
  table: "waggle",
  devicePrefix: "wgl",
  underlayAddress: "192.0.2.1",
  vxlanPort: 4789,
  wireGuardPort: 4788,
  mtu: 1450,
};

/** The pure part of a host: changes in, plans out. */
export function createCore(): {
  readonly model: NetworkModel;
  readonly wanted: HostResources;
  readonly apply: (change: NetworkChange) => CommandPlan;
  readonly plan: () => CommandPlan;
} {
  const model = new NetworkModel();
  const wanted = new HostResources(config, model, () => []);
  const plan = (): CommandPlan =>
    finish(planOf(finish(takeChanges(wanted.resources)), config.table));
  return {
    model,
    wanted,
    plan,
    apply: (change) => {
      finish(wanted.update(finish(model.apply(change))));
      return plan();
    },
  };
}
