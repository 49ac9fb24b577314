import { fieldsOf } from "../tree.ts";
import { extraHosts, ulimits } from "./host.ts";
import { list, names, oneOrMore, set, strings } from "./lists.ts";
import { labels, pairs, struct, variables } from "./mappings.ts";
import { fileReference } from "./mounts.ts";
import { context, path } from "./paths.ts";
import {
  invalid,
  keepEmptyInModel,
  nullable,
  refined,
  type Shape,
  withShortForm,
} from "./shape.ts";
import { boolean, bytes, string, textFrom } from "./values.ts";

const sshKeys = pairs(nullable(path), (name, item, at) => {
  if (name !== "default") throw invalid(item, at, 'must be "default" or ID=PATH.');
  return null;
});

const ssh: Shape = {
  ...refined(sshKeys, (keys) =>
    Object.entries(keys).map(([id, file]) => (typeof file === "string" ? `${id}=${file}` : id)),
  ),
  print: (keys) => keys,
};

const contexts = pairs(context, (_name, item, at) => {
  throw invalid(item, at, "must be NAME=PATH.");
});

const attestation = textFrom("a string, true or false", "string", "boolean");

/** The `build` of a service. */
export const build: Shape = withShortForm(
  struct({
    context: keepEmptyInModel(context),
    dockerfile: string,
    dockerfile_inline: string,
    additional_contexts: contexts,
    args: variables(),
    cache_from: strings,
    cache_to: strings,
    entitlements: strings,
    extra_hosts: extraHosts,
    isolation: string,
    labels,
    network: string,
    no_cache: boolean,
    no_cache_filter: oneOrMore(set(string)),
    platforms: strings,
    privileged: boolean,
    provenance: attestation,
    pull: boolean,
    sbom: attestation,
    secrets: list(fileReference),
    shm_size: bytes,
    ssh,
    tags: names,
    target: string,
    ulimits,
  }),
  (node) => (node.kind === "string" ? fieldsOf({ context: node.text }, node.place) : undefined),
);
