import type { Labels, Mount } from "@waggle/swarm-state";

/**
 * An item of `Binds`, for which every Engine creates a missing source. `undefined` if that format
 * cannot express the mount.
 */
export function creatingBindOf(
  { source, target, readOnly, bind = {} }: Mount,
  relabel = "",
): string | undefined {
  const { propagation = "", ...flags } = bind;
  if (/:|\{\{/.test(source + target) || Object.values(flags).includes(true)) return undefined;
  const options = [readOnly ? "ro" : "rw", propagation, relabel].filter(Boolean);
  return `${source}:${target}:${options.join(",")}`;
}

/**
 * The fields `Mounts` and `Tmpfs` of a container. Only the second takes all options of a tmpfs, on
 * every Engine.
 */
export function mountsOf(mounts: readonly Mount[], expand: (text: string) => string): object {
  const hasOptions = ({ type, tmpfs }: Mount): boolean =>
    type === "tmpfs" && tmpfs?.options !== undefined;
  return {
    Mounts: mounts.filter((mount) => !hasOptions(mount)).map((mount) => mountOf(mount, expand)),
    Tmpfs: Object.fromEntries(
      mounts.filter(hasOptions).map((mount) => [expand(mount.target), tmpfsOptionsOf(mount)]),
    ),
  };
}

function tmpfsOptionsOf({
  readOnly,
  tmpfs: { sizeBytes, mode, options = [] } = {},
}: Mount): string {
  return [
    readOnly ? "ro" : "rw",
    ...(sizeBytes === undefined ? [] : [`size=${sizeBytes}`]),
    ...(mode === undefined ? [] : [`mode=${mode.toString(8)}`]),
    ...options,
  ].join(",");
}

/**
 * A mount in the Engine's format. Replaces placeholders in source, target, and the labels and
 * driver options of a volume.
 */
function mountOf(mount: Mount, expand: (text: string) => string): object {
  const { type, source, target, readOnly, bind, volume, tmpfs } = mount;
  return {
    Type: type,
    Source: expand(source),
    Target: expand(target),
    ReadOnly: readOnly,
    BindOptions: bind && bindOptionsOf(bind),
    VolumeOptions: volume && volumeOptionsOf(volume, expand),
    TmpfsOptions: tmpfs && { SizeBytes: tmpfs.sizeBytes, Mode: tmpfs.mode },
  };
}

function bindOptionsOf(bind: NonNullable<Mount["bind"]>): object {
  return {
    Propagation: bind.propagation,
    NonRecursive: bind.nonRecursive,
    CreateMountpoint: bind.createMountpoint,
    ReadOnlyNonRecursive: bind.readOnlyNonRecursive,
    ReadOnlyForceRecursive: bind.readOnlyForceRecursive,
  };
}

function volumeOptionsOf(
  { noCopy, labels = {}, subpath, driver }: NonNullable<Mount["volume"]>,
  expand: (text: string) => string,
): object {
  const expandAll = (values: Labels): Labels =>
    Object.fromEntries(Object.entries(values).map(([name, value]) => [name, expand(value)]));
  return {
    NoCopy: noCopy,
    Labels: expandAll(labels),
    Subpath: subpath,
    DriverConfig: driver && { Name: driver.name, Options: expandAll(driver.options) },
  };
}
