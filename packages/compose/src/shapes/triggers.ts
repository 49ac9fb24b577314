import { childOf, fieldsOf } from "../tree.ts";
import { list } from "./lists.ts";
import { struct } from "./mappings.ts";
import { invalid, keepEmpty, refined, type Shape, withShortForm } from "./shape.ts";
import { boolean, oneOf, string } from "./values.ts";

const schedule = withShortForm(
  struct(
    {
      cron: keepEmpty(string),
      timezone: string,
      concurrency: oneOf("forbid", "queue"),
      missed_fires: oneOf("one", "skip"),
    },
    { required: ["cron"] },
  ),
  (node) => (node.kind === "string" ? fieldsOf({ cron: node.text }, node.place) : undefined),
);

/** The `triggers` of a job. */
export const triggers: Shape = refined(
  struct({ manual: keepEmpty(boolean), schedule: list(schedule) }),
  (fields, node, at) => {
    if ((childOf(node, "manual") ?? childOf(node, "schedule")) !== undefined) return fields;
    throw invalid(node, at, 'needs the key "manual" or "schedule".');
  },
);
