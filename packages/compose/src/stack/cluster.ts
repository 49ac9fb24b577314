import type { ServiceContext } from "./context.ts";

/** Translates `x-cluster`, which overrules the clusters that the managers recognise. */
export function clusterLabelsOf({ service, report }: ServiceContext): Record<string, string> {
  if (service.deploy?.["x-cluster"] !== undefined) {
    report.at("deploy", "x-cluster").refuse("has no effect here. Move it out of `deploy`");
  }
  const given = service["x-cluster"] ?? "";
  if (typeof given === "string" || typeof given === "number" || typeof given === "boolean") {
    const name = String(given).replace(/^(?:false|no|off|none)$/i, "false");
    return name === "" ? {} : { "waggle.cluster": name };
  }
  report.at("x-cluster").refuse("write the same name on each member, or `false`");
  return {};
}
