import type { LogDriver, Mount } from "@waggle/swarm-state";
import { type Codec, convert } from "../json/codec.ts";
import { field, record } from "../json/record.ts";
import {
  count,
  flag,
  invalid,
  list,
  optional,
  text,
  textMap,
  texts,
  word,
} from "../json/values.ts";

const bindOptions = record<NonNullable<Mount["bind"]>>("BindOptions", {
  fields: {
    propagation: field("Propagation", optional(text)),
    nonRecursive: field("NonRecursive", optional(flag)),
    createMountpoint: field("CreateMountpoint", optional(flag)),
    readOnlyNonRecursive: field("ReadOnlyNonRecursive", optional(flag)),
    readOnlyForceRecursive: field("ReadOnlyForceRecursive", optional(flag)),
  },
});

/** A volume driver or log driver. */
export const driver: Codec<LogDriver> = record("Driver", {
  fields: { name: field("Name", text), options: field("Options", textMap) },
});

const volumeOptions = record<NonNullable<Mount["volume"]>>("VolumeOptions", {
  fields: {
    noCopy: field("NoCopy", optional(flag)),
    labels: field("Labels", optional(textMap)),
    subpath: field("Subpath", optional(text)),
    driver: field("DriverConfig", optional(driver)),
  },
});

/** Docker writes `uid=1000` as `["uid", "1000"]`. */
const mountOption = convert(texts, {
  read: (parts) => parts.join("="),
  write: (option) => option.split("="),
});

const tmpfsOptions = record<NonNullable<Mount["tmpfs"]>>("TmpfsOptions", {
  fields: {
    sizeBytes: field("SizeBytes", optional(count)),
    mode: field("Mode", optional(count)),
    options: field("Options", optional(list(mountOption))),
  },
});

const mountType = word(
  invalid("MountType"),
  ["bind", "volume", "tmpfs", "image", "bundle"],
  "bind",
  {
    npipe: "mounts of type npipe are not supported: Linux has no Windows pipes",
    cluster: "mounts of type cluster are not supported: there are no CSI plugins",
  },
);

export const mount: Codec<Mount> = record<Mount>("Mount", {
  fields: {
    type: field("Type", mountType),
    source: field("Source", text),
    target: field("Target", text),
    readOnly: field("ReadOnly", flag),
    bind: field("BindOptions", optional(bindOptions)),
    volume: field("VolumeOptions", optional(volumeOptions)),
    tmpfs: field("TmpfsOptions", optional(tmpfsOptions)),
  },
  settled: {
    // Only relevant for Docker Desktop. On Linux all values mean the same.
    Consistency: { values: ["", "default", "consistent", "cached", "delegated"] },
  },
  refused: {
    ImageOptions: "an image is mounted as a whole",
    ClusterOptions: "there are no CSI plugins",
  },
});
