// The schemas of the host resources that services and builds request.
import { fieldsOf, listOf, scalarOf } from "../tree.ts";
import { list, set } from "./lists.ts";
import { type Fields, labels, mapOf, struct } from "./mappings.ts";
import { childContext, invalid, merge, refined, type Shape, withShortForm } from "./shape.ts";
import { bytes, integer, string } from "./values.ts";

const hostLine = refined(string, (text, node, at) => {
  const end = text.includes("=") ? text.indexOf("=") : text.indexOf(":");
  const name = text.slice(0, end);
  if (end < 1 || name.includes(":")) {
    throw invalid(node, at, `must be like NAME=ADDRESS, not "${text}".`);
  }
  return text
    .slice(end + 1)
    .split(",")
    .map((address) => `${name}=${address.replace(/^\[(.+)\]$/, "$1")}`);
});

/** Further lines for `/etc/hosts`. */
export const extraHosts: Shape = withShortForm(
  refined(set(hostLine), (lines) => lines.flat().sort()),
  (node, origin) => {
    if (node.kind !== "mapping") return undefined;
    const lines = [...node.entries].flatMap(([name, addresses]) =>
      (addresses.kind === "list"
        ? addresses.items
        : addresses.tag === "reset"
          ? []
          : [addresses]
      ).map((address) =>
        scalarOf(`${name}=${string.read(address, childContext(origin, name))}`, address.place),
      ),
    );
    return listOf(lines, node.place);
  },
);

const limit = integer();
const softAndHard = struct({ soft: limit, hard: limit }, { required: ["soft", "hard"] });

/** Limits of processes. */
export const ulimits: Shape = mapOf({
  merge: (base, over) => merge(softAndHard, base, over),
  read: (node, at) =>
    node.kind === "mapping" ? softAndHard.read(node, at) : limit.read(node, at) || {},
  print(value, format) {
    if (typeof value === "number") return value;
    return softAndHard.print?.(
      format === "json" ? value : { soft: 0, hard: 0, ...(value as Fields) },
      format,
    );
  },
});

const count: Shape = withShortForm(limit, (node) =>
  node.kind === "string" && /^all$/i.test(node.text) ? scalarOf("-1", node.place) : undefined,
);

/** Requests for devices such as graphics cards. */
export function deviceRequests(required: readonly string[]): Shape {
  const request = struct(
    { capabilities: set(string), count, device_ids: set(string), driver: string, options: labels },
    { required },
  );
  return list(
    refined(request, (fields, node, at) => {
      const given = ["count", "device_ids"].filter(
        (key) => node.kind === "mapping" && node.entries.has(key),
      );
      if (given.length > 1) throw invalid(node, at, "may have count or device_ids, but not both.");
      return given.length === 0 ? { ...fields, count: -1 } : fields;
    }),
  );
}

/** `all`, or a list of requests. */
export const gpus: Shape = withShortForm(deviceRequests([]), (node) =>
  node.kind === "string" && node.text === "all"
    ? listOf([fieldsOf({ count: "all" }, node.place)], node.place)
    : undefined,
);

/**
 * The schema of a per-device setting of `blkio_config`. Compose capitalizes the keys of its entries
 * in JSON.
 */
function perDevice(key: string, shape: Shape, zero: unknown): Shape {
  const capital = key.charAt(0).toUpperCase() + key.slice(1);
  return list({
    ...refined(struct({ path: string, [key]: shape }), (fields) => ({
      Path: fields["path"] ?? "",
      [capital]: fields[key] ?? zero,
    })),
    print: (value, format) =>
      format === "json"
        ? value
        : { path: (value as Fields)["Path"], [key]: (value as Fields)[capital] },
  });
}

const weight = integer({ min: 0, max: 65_535 });
const rates = perDevice("rate", bytes, "0");

/** The `blkio_config` of a service. */
export const blockIo: Shape = struct({
  weight,
  weight_device: perDevice("weight", weight, 0),
  device_read_bps: rates,
  device_read_iops: rates,
  device_write_bps: rates,
  device_write_iops: rates,
});
