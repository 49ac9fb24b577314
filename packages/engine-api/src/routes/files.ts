import type { FullControlApi, ObjectSelection } from "@waggle/swarm-manager";
import type { Config, FileContent, Secret } from "@waggle/swarm-state";
import { type Filters, objectSelection, parseFilters } from "../filters.ts";
import { readJson } from "../http/body.ts";
import { empty, type Exchange, json, listOf, type Reply } from "../http/exchange.ts";
import { versionParameter } from "../http/query.ts";
import type { RecordCodec } from "../json/record.ts";
import { findId } from "../lookup.ts";
import { configSpec, secretSpec } from "../objects/file-spec.ts";
import { writeMeta } from "../objects/meta.ts";
import type { FileJson, FileSpecJson } from "../types/objects.ts";
import { requireControl } from "./control.ts";
import type { Router } from "./router.ts";

const filterKeys = ["id", "name", "names", "label"] as const;

interface FileUpdate {
  readonly id: string;
  readonly version: number;
  readonly spec: FileContent;
}

/** The differences between secrets and configs. */
interface FileKind {
  readonly kind: "secret" | "config";
  readonly spec: RecordCodec<FileContent, FileSpecJson>;
  readonly list: (
    control: FullControlApi,
    selection: ObjectSelection,
  ) => Promise<readonly (Secret | Config)[]>;
  readonly get: (control: FullControlApi, id: string) => Promise<Secret | Config>;
  readonly create: (control: FullControlApi, spec: FileContent) => Promise<Secret | Config>;
  readonly update: (control: FullControlApi, update: FileUpdate) => Promise<unknown>;
  readonly remove: (control: FullControlApi, id: string) => Promise<void>;
}

const secrets: FileKind = {
  kind: "secret",
  spec: secretSpec,
  list: (control, selection) => control.listSecrets(selection),
  get: (control, id) => control.getSecret(id),
  create: (control, spec) => control.createSecret({ spec }),
  update: (control, update) => control.updateSecret(update),
  remove: (control, id) => control.removeSecret({ id }),
};

const configs: FileKind = {
  kind: "config",
  spec: configSpec,
  list: (control, selection) => control.listConfigs(selection),
  get: (control, id) => control.getConfig(id),
  create: (control, spec) => control.createConfig({ spec }),
  update: (control, update) => control.updateConfig(update),
  remove: (control, id) => control.removeConfig({ id }),
};

/** Routes of secrets and configs. */
export function addFileRoutes(router: Router): void {
  for (const files of [secrets, configs]) {
    const path = `/${files.kind}s`;
    router.on("GET", path, (exchange) => list(files, exchange));
    router.on("POST", `${path}/create`, (exchange) => create(files, exchange));
    router.on("GET", `${path}/:id`, async (exchange) =>
      json(write(files, await find(files, exchange))),
    );
    router.on("POST", `${path}/:id/update`, (exchange) => update(files, exchange));
    router.on("DELETE", `${path}/:id`, async (exchange) => {
      const { id } = await find(files, exchange);
      await files.remove(requireControl(exchange.ports), id);
      return empty(204);
    });
  }
}

function write({ spec }: FileKind, file: Secret | Config): FileJson {
  return { ...writeMeta(file), Spec: spec.write(file.spec, { insertDefaults: false }) };
}

async function find(files: FileKind, { ports, params }: Exchange): Promise<Secret | Config> {
  const control = requireControl(ports);
  return files.get(control, await findId(control, files.kind, params["id"] ?? ""));
}

async function list(files: FileKind, { ports, query }: Exchange): Promise<Reply> {
  const control = requireControl(ports);
  const filters = parseFilters(query, filterKeys);
  const found = (await files.list(control, selectionOf(filters))).filter((file) =>
    isNamed(file, filters),
  );
  return listOf(found, (file) => write(files, file));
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

async function create(files: FileKind, { ports, request }: Exchange): Promise<Reply> {
  const control = requireControl(ports);
  const spec = files.spec.read(await readJson(request), "");
  const { id } = await files.create(control, spec);
  return json({ ID: id }, 201);
}

async function update(files: FileKind, exchange: Exchange): Promise<Reply> {
  const control = requireControl(exchange.ports);
  const version = versionParameter(exchange.query, files.kind);
  const spec = files.spec.read(await readJson(exchange.request), "");
  const { id } = await find(files, exchange);
  await files.update(control, { id, version, spec });
  return empty();
}
