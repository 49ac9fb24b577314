import type { Config, FileContent, ObjectOf, Secret, Transaction } from "@waggle/swarm-state";
import {
  configSchema,
  fileContentSchema,
  integer,
  record,
  secretSchema,
} from "@waggle/swarm-state/schema";
import { ControlError, invalid } from "../../errors.ts";
import { deepEqual } from "../../internal/deep-equal.ts";
import { readParameters, requestId } from "../../requests.ts";
import { requireObject, requireSpecSeen } from "../../require.ts";
import { requireOwner } from "../../rules/ownership.ts";
import type { FileKind } from "../../rules/stack-members.ts";
import type { CoreReads, CoreWrites } from "../api.ts";
import type { ControlContext, ReadMethods, WriteMethods } from "../method.ts";
import { validateFileContent } from "../validate/file-content.ts";
import { selectObjects } from "./select-objects.ts";

type UpdateRequest = Parameters<CoreWrites["updateSecret" | "updateConfig"]>[0];

/**
 * Strips a secret's data, which API responses never contain. Only nodes with a task that uses it
 * get the data.
 */
function withoutData(secret: Secret): Secret {
  return { ...secret, spec: { ...secret.spec, data: "" } };
}

export const fileReads: ReadMethods<
  Pick<CoreReads, "listSecrets" | "getSecret" | "listConfigs" | "getConfig">
> = {
  listSecrets: (view, selection) => selectObjects(view, "secret", selection).map(withoutData),
  getSecret: (view, id) => withoutData(requireObject(view, "secret", id)),
  listConfigs: (view, selection) => selectObjects(view, "config", selection),
  getConfig: (view, id) => requireObject(view, "config", id),
};

const createRequest = record<{ readonly spec: FileContent }>({ spec: fileContentSchema });
const removeRequest = record<{ readonly id: string }>({ id: requestId });
const updateRequest = record<UpdateRequest>({
  id: requestId,
  version: integer(),
  spec: fileContentSchema,
});

export const fileWrites: WriteMethods<
  Pick<CoreWrites, `${"create" | "update" | "remove"}${"Secret" | "Config"}`>
> = {
  createSecret: {
    request: createRequest,
    answer: secretSchema,
    run: async (context, { spec }) => withoutData(await create(context, "secret", spec)),
  },
  updateSecret: {
    request: updateRequest,
    answer: secretSchema,
    run: async (context, request) => withoutData(await update(context, "secret", request)),
  },
  removeSecret: { request: removeRequest, run: (context, { id }) => remove(context, "secret", id) },
  createConfig: {
    request: createRequest,
    answer: configSchema,
    run: (context, { spec }) => create(context, "config", spec),
  },
  updateConfig: {
    request: updateRequest,
    answer: configSchema,
    run: (context, request) => update(context, "config", request),
  },
  removeConfig: { request: removeRequest, run: (context, { id }) => remove(context, "config", id) },
};

async function create<K extends FileKind>(
  { store, newId }: ControlContext,
  kind: K,
  request: FileContent,
): Promise<ObjectOf<K>> {
  validateFileContent(kind, request);
  const spec = readParameters(fileContentSchema, "spec", request);
  const id = newId();
  await store.update((tx) => {
    if (tx.byName(kind, spec.name) !== undefined) {
      throw new ControlError("already-exists", `${kind} ${spec.name} already exists`);
    }
    tx.create<Secret | Config>({ kind, id, spec });
  });
  return requireObject(store.view(), kind, id);
}

/**
 * Updates a secret or config. Only labels can change, because running tasks keep the old content.
 */
async function update<K extends FileKind>(
  { store, caller }: ControlContext,
  kind: K,
  { id, version, spec }: UpdateRequest,
): Promise<ObjectOf<K>> {
  await store.update((tx: Transaction) => {
    const stored: Secret | Config = requireObject<FileKind>(tx, kind, id);
    // Check permissions first, or the response would reveal whether `data` matches the secret.
    requireOwner(caller, `change ${kind}`, stored.spec);
    requireSpecSeen(stored, version);
    const wanted = { ...stored.spec, labels: spec.labels };
    const given = { ...spec, data: spec.data === "" ? stored.spec.data : spec.data };
    if (!deepEqual(wanted, given)) throw invalid("only updates to Labels are allowed");
    tx.update({ ...stored, spec: wanted });
  });
  return requireObject(store.view(), kind, id);
}

async function remove({ store }: ControlContext, kind: FileKind, id: string): Promise<void> {
  await store.update((tx) => {
    const { spec } = requireObject<FileKind>(tx, kind, id);
    const users = [...tx.listBy("service", kind, id)].map((service) => service.spec.name);
    if (users.length > 0) {
      const noun = users.length === 1 ? "service" : "services";
      throw invalid(
        `${kind} '${spec.name}' is in use by the following ${noun}: ${users.join(", ")}`,
      );
    }
    tx.delete(kind, id);
  });
}
