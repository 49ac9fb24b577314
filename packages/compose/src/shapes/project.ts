import { childOf, fieldsOf, listOf, type Node, scalarOf, textOf, withChild } from "../tree.ts";
import { list, oneOrMore, strings } from "./lists.ts";
import { type Fields, labels, mapOf, struct } from "./mappings.ts";
import { optionalPath, path } from "./paths.ts";
import { job, service } from "./service.ts";
import {
  childContext,
  invalid,
  keepEmpty,
  keepEmptyInModel,
  laterUnlessNull,
  merge,
  refined,
  type Shape,
  withShortForm,
} from "./shape.ts";
import { boolean, integer, string, stringOrNumber } from "./values.ts";

const driver = { driver: string, driver_opts: mapOf(stringOrNumber) };

/**
 * The schema of a top-level resource, which has a name outside of the project. It may be null, and
 * may have the old form `external: { name }`.
 */
function resource(table: Fields<Shape>, defaults: Fields = {}): Shape<Fields> {
  const shape = struct(
    { name: keepEmptyInModel(string), external: boolean, labels, ...table },
    { defaults },
  );
  return withShortForm(shape, (node, origin) => {
    if (node.kind === "null") return fieldsOf({}, node.place);
    const external = childOf(node, "external");
    if (node.kind !== "mapping" || external?.kind !== "mapping") return undefined;
    const { name } = struct({ name: string }).read(external, childContext(origin, "external"));
    const modern = withChild(node, "external", scalarOf("true", external.place));
    if (name === undefined) return modern;
    if ((textOf(node, "name") ?? name) !== name) {
      throw invalid(external, origin, "has two names. Remove external.name.");
    }
    origin.reading.notice(
      "external.name is obsolete. Write `name` beside `external: true`.",
      external.place,
    );
    return withChild(modern, "name", childOf(external, "name"));
  });
}

function keysOf(node: Node): string[] {
  return node.kind === "mapping" ? [...node.entries.keys()] : [];
}

const pool = struct({
  subnet: string,
  ip_range: string,
  gateway: string,
  aux_addresses: mapOf(string),
});

/**
 * The schema of address pools. On merge, the later list of subnets wins, but a subnet in both keeps
 * its other keys.
 */
const pools: Shape = {
  ...list(pool),
  merge(base, over) {
    if (base.kind !== "list" || over.kind !== "list") return laterUnlessNull(base, over);
    const before = new Map(base.items.map((item) => [textOf(item, "subnet"), item]));
    return listOf(
      over.items.map((item) => merge(pool, before.get(textOf(item, "subnet")), item)),
      over.place,
    );
  },
};

const network = resource(
  {
    ...driver,
    ipam: struct({ driver: string, config: pools, options: mapOf(string) }),
    internal: boolean,
    attachable: boolean,
    enable_ipv4: keepEmpty(boolean),
    enable_ipv6: keepEmpty(boolean),
  },
  { ipam: {} },
);

const volume = refined(resource(driver), (fields, node, at) => {
  const other = keysOf(node).find((key) => !/^(?:name$|external$|x-)/.test(key));
  if (fields["external"] === true && other !== undefined) {
    throw invalid(node, at, `is external, so it cannot have "${other}".`);
  }
  return fields;
});

/** A config or secret, which has one of these sources. */
function fileObject(sources: Fields<Shape>, more: Fields<Shape> = {}): Shape {
  const choice = Object.keys(sources).join(", ");
  return refined(resource({ ...sources, ...more, template_driver: string }), (fields, node, at) => {
    const keys = keysOf(node);
    const given = keys.filter((key) => key in sources).length;
    if (given > 1) throw invalid(node, at, `may have only one of ${choice}.`);
    if (given === 0 && !keys.includes("external")) {
      throw invalid(node, at, `needs one of ${choice}, or \`external: true\`.`);
    }
    return fields;
  });
}

/** A top-level mapping. */
function section(shape: Shape): Shape {
  return refined(mapOf(shape), (entries, node, at) => {
    const bad = keysOf(node).find((name) => !/^[\w.-]+$/.test(name));
    if (bad === undefined) return entries;
    throw invalid(
      childOf(node, bad) ?? node,
      at,
      `has the name "${bad}". A name has only letters, digits, ".", "_" and "-".`,
    );
  });
}

/** The top-level `include`. */
export const includes: Shape<Fields[]> = list(
  withShortForm(
    struct({
      path: oneOrMore(strings),
      env_file: oneOrMore(list(path)),
      project_directory: optionalPath,
    }),
    (node) => (node.kind === "string" ? fieldsOf({ path: node.text }, node.place) : undefined),
  ),
);

/** A whole file. */
export const project: Shape<Fields> = struct({
  version: string,
  name: string,
  include: includes,
  services: section(service),
  jobs: section(job),
  networks: mapOf(network),
  volumes: section(volume),
  secrets: section(fileObject({ file: path, environment: string }, driver)),
  configs: section(fileObject({ file: path, environment: string, content: string })),
  models: mapOf(
    struct(
      { name: string, model: string, context_size: integer(), runtime_flags: strings },
      { required: ["model"] },
    ),
  ),
});
