import type { LogDriver, Mount } from "@waggle/swarm-state";
import { type Codec, convert } from "../json/codec.ts";
import { field, record } from "../json/record.ts";
import {
  count,
  flag,
  invalid,
  list,
  zeroAsAbsent,
  text,
  textMap,
  texts,
  enumeration,
} from "../json/values.ts";

const bindOptions = record<NonNullable<Mount["bind"]>>("BindOptions", {
  fields: {
    propagation: field("Propagation", zeroAsAbsent(text)),
    nonRecursive: field("NonRecursive", zeroAsAbsent(flag)),
    createMountpoint: field("CreateMountpoint", zeroAsAbsent(flag)),
    readOnlyNonRecursive: field("ReadOnlyNonRecursive", zeroAsAbsent(flag)),
    readOnlyForceRecursive: field("ReadOnlyForceRecursive", zeroAsAbsent(flag)),
  },
});

/** A volume driver or log driver. */
export const driver: Codec<LogDriver> = record("Driver", {
  fields: { name: field("Name", text), options: field("Options", textMap) },
});

const volumeOptions = record<NonNullable<Mount["volume"]>>("VolumeOptions", {
  fields: {
    noCopy: field("NoCopy", zeroAsAbsent(flag)),
    labels: field("Labels", zeroAsAbsent(textMap)),
    subpath: field("Subpath", zeroAsAbsent(text)),
    driver: field("DriverConfig", zeroAsAbsent(driver)),
  },
});

/** Docker writes `uid=1000` as `["uid", "1000"]`. */
const mountOption = convert(texts, {
  read: (parts) => parts.join("="),
  write: (option) => option.split("="),
});

const tmpfsOptions = record<NonNullable<Mount["tmpfs"]>>("TmpfsOptions", {
  fields: {
    sizeBytes: field("SizeBytes", zeroAsAbsent(count)),
    mode: field("Mode", zeroAsAbsent(count)),
    options: field("Options", zeroAsAbsent(list(mountOption))),
  },
});

const mountType = enumeration(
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
    bind: field("BindOptions", zeroAsAbsent(bindOptions)),
    volume: field("VolumeOptions", zeroAsAbsent(volumeOptions)),
    tmpfs: field("TmpfsOptions", zeroAsAbsent(tmpfsOptions)),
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
