import type { Mount } from "@waggle/swarm-state";
import { field, record, type RecordCodec } from "../json/record.ts";
import { count, flag, optional, text, textMap, word } from "../json/values.ts";

type BindOptions = NonNullable<Mount["bind"]>;
type VolumeOptions = NonNullable<Mount["volume"]>;
type TmpfsOptions = NonNullable<Mount["tmpfs"]>;

export const bindOptions: RecordCodec<BindOptions> = record<BindOptions>("BindOptions", {
  fields: {
    propagation: field("Propagation", optional(text)),
    nonRecursive: field("NonRecursive", optional(flag)),
    createMountpoint: field("CreateMountpoint", optional(flag)),
    readOnlyNonRecursive: field("ReadOnlyNonRecursive", optional(flag)),
    readOnlyForceRecursive: field("ReadOnlyForceRecursive", optional(flag)),
  },
});

type VolumeDriver = NonNullable<VolumeOptions["driver"]>;

export const volumeDriver: RecordCodec<VolumeDriver> = record<VolumeDriver>("Driver", {
  fields: { name: field("Name", text), options: field("Options", textMap) },
});

export const volumeOptions: RecordCodec<VolumeOptions> = record<VolumeOptions>("VolumeOptions", {
  fields: {
    noCopy: field("NoCopy", optional(flag)),
    labels: field("Labels", optional(textMap)),
    subpath: field("Subpath", optional(text)),
    driver: field("DriverConfig", optional(volumeDriver)),
  },
});

export const tmpfsOptions: RecordCodec<TmpfsOptions> = record<TmpfsOptions>("TmpfsOptions", {
  fields: {
    sizeBytes: field("SizeBytes", optional(count)),
    mode: field("Mode", optional(count)),
  },
  refused: { Options: "only the size and the mode of a tmpfs can be set" },
});

const mountType = word(["bind", "volume", "tmpfs", "image"], {
  zero: "bind",
  unknown: (type) => `invalid MountType: ${JSON.stringify(type)}`,
  refused: {
    npipe: "mounts of type npipe are not supported: Linux has no Windows pipes",
    cluster: "mounts of type cluster are not supported: there are no CSI plugins",
  },
});

export const mount: RecordCodec<Mount> = record<Mount>("Mount", {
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
