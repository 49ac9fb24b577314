import type { FileJson } from "@waggle/client";
import type { ObjectSelection } from "@waggle/swarm-manager";
import type { Config, Secret } from "@waggle/swarm-state";
import { requireControl } from "../control/control.ts";
import { type Filters, objectSelection, parseFilters } from "../filters.ts";
import { readJson } from "../http/body.ts";
import { empty, type Exchange, json, listOf } from "../http/exchange.ts";
import { versionParameter } from "../http/query.ts";
import { findId } from "../lookups/objects.ts";
import { fileSpecs } from "../objects/file-spec.ts";
import { writeMeta } from "../objects/meta.ts";
import type { Router } from "../server/router.ts";

const filterKeys = ["id", "name", "names", "label"] as const;

/** Handlers of secrets and configs. */
export function addFileHandlers(router: Router): void {
  addHandlers(router, "secret", "Secret");
  addHandlers(router, "config", "Config");
}

/** @param noun - The kind in the names of the control API's methods. */
function addHandlers(router: Router, kind: "secret" | "config", noun: "Secret" | "Config"): void {
  const path = `/${kind}s`;
  const codec = fileSpecs[kind];
  const write = (file: Secret | Config): FileJson => ({
    ...writeMeta(file),
    Spec: codec.write(file.spec, { insertDefaults: false }),
  });
  const idOf = ({ ports, params }: Exchange): Promise<string> =>
    findId(requireControl(ports), kind, params["id"] ?? "");
  router.on("GET", path, "read", async ({ ports, query }) => {
    const control = requireControl(ports);
    const filters = parseFilters(query, filterKeys);
    const found = await control[`list${noun}s`](selectionOf(filters));
    return listOf(
      [...found].filter((file) => isNamed(file, filters)),
      write,
    );
  });
  router.on("POST", `${path}/create`, "deploy", async ({ ports, request }) => {
    const control = requireControl(ports);
    const { id } = await control[`create${noun}`]({
      spec: codec.read(await readJson(request), ""),
    });
    return json({ ID: id }, 201);
  });
  router.on("GET", `${path}/:id`, "read", async (exchange) =>
    json(write(await requireControl(exchange.ports)[`get${noun}`](await idOf(exchange)))),
  );
  router.on("POST", `${path}/:id/update`, "deploy", async (exchange) => {
    const control = requireControl(exchange.ports);
    const version = versionParameter(exchange.query, kind);
    const spec = codec.read(await readJson(exchange.request), "");
    await control[`update${noun}`]({ id: await idOf(exchange), version, spec });
    return empty();
  });
  router.on("DELETE", `${path}/:id`, "deploy", async (exchange) => {
    await requireControl(exchange.ports)[`remove${noun}`]({ id: await idOf(exchange) });
    return empty(204);
  });
}

/** Selects at least the objects for which `isNamed` is true. */
function selectionOf(filters: Filters): ObjectSelection {
  const { idPrefixes, namePrefixes = [], labels } = objectSelection(filters);
  const names = [...namePrefixes, ...(filters.get("names") ?? [])];
  if (names.length === 0) return { idPrefixes, labels };
  return idPrefixes === undefined ? { namePrefixes: names, labels } : { labels };
}

/** Unlike for other objects, one matching filter of `id`, `name` and `names` is enough. */
function isNamed({ id, spec: { name } }: Secret | Config, filters: Filters): boolean {
  const ids = filters.get("id") ?? [];
  const starts = filters.get("name") ?? [];
  const names = filters.get("names") ?? [];
  if (ids.length + starts.length + names.length === 0) return true;
  return (
    ids.some((start) => id.startsWith(start)) ||
    starts.some((start) => name.startsWith(start)) ||
    names.includes(name)
  );
}
