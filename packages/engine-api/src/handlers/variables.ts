import type { VariableJson } from "@waggle/client";
import { endpoints } from "@waggle/client/internal/endpoints";
import { requireControl } from "../control/control.ts";
import { readJson } from "../http/body.ts";
import { empty, type Exchange, json, listOf } from "../http/exchange.ts";
import { field, record } from "../json/record.ts";
import { toTime } from "../json/times.ts";
import { list, text } from "../json/values.ts";
import type { Router } from "../server/router.ts";

const assignment = record("Variable", {
  fields: { name: field("Name", text), value: field("Value", text) },
  isStrict: true,
});

const update = record("VariableUpdate", {
  fields: { set: field("Set", list(assignment)), remove: field("Remove", list(text)) },
  isStrict: true,
});

/** The stored variables of a stack. Not part of Docker's API. */
export function addVariableHandlers(router: Router): void {
  const read = ({ ports, params }: Exchange) =>
    requireControl(ports).listVariables(params["id"] ?? "");
  router.serve(endpoints.listStacksWithVariables, "admin", async ({ ports }) =>
    listOf(await requireControl(ports).listStacksWithVariables(), (Stack) => ({ Stack })),
  );
  router.serve(endpoints.listVariables, "deploy", async (exchange) =>
    listOf(await read(exchange), ({ name, value, updatedAtMs }): VariableJson => ({
      Name: name,
      Empty: value === "",
      UpdatedAt: toTime(updatedAtMs),
    })),
  );
  router.serve(endpoints.getVariableValues, "deploy", async (exchange) =>
    json(Object.fromEntries((await read(exchange)).map(({ name, value }) => [name, value]))),
  );
  router.serve(endpoints.updateVariables, "deploy", async ({ ports, params, request }) => {
    const changes = update.read(await readJson(request), "");
    await requireControl(ports).updateVariables({ ...changes, stack: params.id });
    return empty();
  });
}
