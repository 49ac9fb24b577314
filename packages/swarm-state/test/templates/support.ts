import { createExpander, defaultTaskSpec } from "../../src/index.ts";
import type { ContainerSpec, TemplateNode, TemplateTask } from "../../src/index.ts";

export const node: TemplateNode = { hostname: "host", os: "linux", architecture: "x86_64" };

export function taskWith(container: Partial<ContainerSpec>): TemplateTask {
  const service = { name: "web", labels: { tier: "front", "a.b": "é<x>", empty: "" } };
  const spec = defaultTaskSpec({ image: "web", ...container });
  return { id: "t1", serviceId: "s1", nodeId: "n1", slot: 3, service, spec };
}

export function expand(text: string): string {
  return createExpander(taskWith({ templates: [text] }), node)(text);
}
