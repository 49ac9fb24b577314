import { test } from "vitest";
import { volumeCases } from "./cases.ts";
import { withSimulatedNode } from "./simulated-node.ts";

for (const [name, run] of Object.entries(volumeCases)) test(name, () => withSimulatedNode(run));
