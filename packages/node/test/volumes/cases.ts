import { generalCases, stagingCases, writeCases } from "./archive-cases.ts";
import { holdCases, pointCases, storeCases } from "./copy-cases.ts";
import type { VolumeCases } from "./volume-node.ts";

/**
 * What the manager relies on when it calls `VolumeAccess`. The simulated volumes and those of a
 * Docker Engine must both pass, or the simulations prove nothing about real nodes.
 */
export const volumeCases: VolumeCases = {
  ...generalCases,
  ...writeCases,
  ...stagingCases,
  ...storeCases,
  ...pointCases,
  ...holdCases,
};
