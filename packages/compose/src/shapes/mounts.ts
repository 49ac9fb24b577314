// What a container gets from outside: volumes, devices, configs and secrets.
import { posix } from "node:path";
import { childOf, fieldsOf, type Node, type Scalar, scalarOf, textOf, withChild } from "../tree.ts";
import { list } from "./lists.ts";
import { labels, struct } from "./mappings.ts";
import { path } from "./paths.ts";
import { type ValueContext, expand, invalid, refined, type Shape, withShortForm } from "./shape.ts";
import { boolean, bytes, fileMode, oneOf, string, unquotedInteger } from "./values.ts";

const PROPAGATION = /^r?(?:private|shared|slave)$/;

const mount = struct(
  {
    type: oneOf("bind", "volume", "tmpfs", "cluster", "npipe", "image"),
    source: string,
    target: refined(string, clean),
    read_only: boolean,
    consistency: string,
    bind: struct({
      propagation: string,
      create_host_path: { ...boolean, isEmpty: (value) => value === true },
      recursive: oneOf("enabled", "disabled", "writable", "readonly"),
      selinux: oneOf("z", "Z"),
    }),
    volume: struct({ labels, nocopy: boolean, subpath: string }),
    tmpfs: struct({ size: bytes, mode: unquotedInteger }),
    image: struct({ subpath: string }),
  },
  { required: ["type", "target"] },
);

const byTarget = (item: Node): string | undefined => textOf(item, "target");

/** The `volumes` of a service. */
export const mounts: Shape = list(
  withShortForm(mount, (short, origin) => {
    const node = short.kind === "string" ? parseMount(short, origin) : short;
    if (node.kind !== "mapping" || textOf(node, "type") !== "bind") return node;
    const source = childOf(node, "source");
    if (source === undefined) {
      throw invalid(node, origin, 'is a bind mount, and needs the key "source".');
    }
    return withChild(node, "source", expand(path, source, origin));
  }),
  byTarget,
);

/**
 * Reads `[SOURCE:]TARGET[:OPTIONS]`. The colon after a single letter is that of a drive of Windows.
 */
function parseMount(node: Scalar, at: ValueContext): Node {
  const { text, place, beganWithPwd } = node;
  if (text.length === 1 || text.length === 2) {
    return fieldsOf({ type: "volume", target: text }, place);
  }
  const parts = [...`${text}:`.matchAll(/((?:\p{L}:(?!$))?[^:]*):/gu)].map(([, part = ""]) => part);
  if (parts.includes("") || parts.length > 3) {
    throw invalid(node, at, `is "${text}", but it must be like SOURCE:TARGET or SOURCE:TARGET:ro.`);
  }
  const [source, target = "", optionsText] = parts.length === 1 ? [undefined, ...parts] : parts;
  const options = optionsText?.split(",") ?? [];
  for (const option of options) {
    if (
      !/^(?:ro|rw|z|Z|nocopy|cached|delegated|consistent)$/.test(option) &&
      !PROPAGATION.test(option)
    ) {
      const message = `${at.path} has the unknown option "${option}". Correct it, or remove it.`;
      at.reading.noticeDropped(message, place, at.path);
    }
  }
  const last = (pattern: RegExp): string | undefined =>
    options.findLast((option) => pattern.test(option));
  const isBind = /^(?:[./~]|\\\\|\p{L}:)/u.test(source ?? "");
  const bind = fieldsOf({ selinux: last(/^z$/i), propagation: last(PROPAGATION) }, place);
  const volume = fieldsOf({ nocopy: options.includes("nocopy") ? "true" : undefined }, place);
  const fields = {
    type: isBind ? "bind" : "volume",
    source: source && { ...scalarOf(source, place), beganWithPwd },
    target: clean(target),
    read_only: String(last(/^r[ow]$/) === "ro"),
    bind: isBind || bind.entries.size > 0 ? bind : undefined,
    volume: !isBind || volume.entries.size > 0 ? volume : undefined,
  };
  return fieldsOf(fields, place);
}

function clean(target: string): string {
  return posix.normalize(target).replace(/(?<=.)\/$/, "");
}

/** The `devices` of a service. */
export const devices: Shape = list(
  withShortForm(
    struct(
      { source: string, target: string, permissions: string },
      { required: ["source", "target"] },
    ),
    (node, origin) => {
      if (node.kind !== "string") return undefined;
      const [source, target = "", permissions = "rwm", ...more] = node.text.split(":");
      if (more.length > 0) {
        throw invalid(
          node,
          origin,
          "has too many colons. Write it with the keys source, target and permissions.",
        );
      }
      return fieldsOf({ source, target: target || source, permissions }, node.place);
    },
  ),
  byTarget,
);

/** The use of a config or secret. */
export const fileReference: Shape<Record<string, unknown>> = withShortForm(
  struct({ source: string, target: string, uid: string, gid: string, mode: fileMode }),
  (node) => (node.kind === "string" ? fieldsOf({ source: node.text }, node.place) : undefined),
);

function targetIn(folder: string): (item: Node) => string {
  return (item) => byTarget(item) ?? `${folder}/${textOf(item, "source")}`;
}

/** The `configs` of a service. */
export const configReferences: Shape = list(fileReference, targetIn(""));

/** The `secrets` of a service. */
export const secretReferences: Shape = list(
  refined(fileReference, (fields, node) =>
    byTarget(node) === undefined ? { ...fields, target: targetIn("/run/secrets")(node) } : fields,
  ),
  targetIn("/run/secrets"),
);
