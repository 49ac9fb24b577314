import { DEFAULT_STOP_GRACE_PERIOD_MS } from "@waggle/swarm-state/internal";
import type { ContainerSpec, Device, FileReference, HealthCheck } from "@waggle/swarm-state";
import type { ImageCopy, Privileges } from "@waggle/swarm-state";
import { type Codec, convert } from "../json/codec.ts";
import { field, record, alwaysWritten } from "../json/record.ts";
import {
  count,
  duration,
  flag,
  integer,
  invalid,
  list,
  nullable,
  zeroAsAbsent,
  withHiddenDefault,
  text,
  textMap,
  texts,
  enumeration,
  wrapped,
} from "../json/values.ts";
import { mount } from "./mount.ts";
import { stopSignal } from "./stop-signal.ts";

/** Docker encodes the profile as base64. */
const profile = convert(text, {
  read: (base64) => Buffer.from(base64, "base64").toString("utf8"),
  write: (json) => Buffer.from(json).toString("base64"),
});

const seccompMode = enumeration(
  invalid("Seccomp mode"),
  ["default", "unconfined", "custom"],
  "default",
);

const seccompOptions = record("SeccompOpts", {
  fields: { mode: field("Mode", seccompMode), profile: field("Profile", profile) },
});

const appArmorMode = enumeration(invalid("AppArmor mode"), ["default", "disabled"], "default");

const seLinuxContext = record("SELinuxContext", {
  fields: {
    disable: alwaysWritten("Disable", flag),
    user: alwaysWritten("User", text),
    role: alwaysWritten("Role", text),
    type: alwaysWritten("Type", text),
    level: alwaysWritten("Level", text),
  },
});

export const privileges: Codec<Privileges> = record<Privileges>("Privileges", {
  fields: {
    seLinux: field("SELinuxContext", zeroAsAbsent(seLinuxContext)),
    seccomp: field("Seccomp", zeroAsAbsent(seccompOptions)),
    appArmor: field("AppArmor", zeroAsAbsent(wrapped("AppArmorOpts", field("Mode", appArmorMode)))),
    noNewPrivileges: alwaysWritten("NoNewPrivileges", {
      read: zeroAsAbsent(flag).read,
      write: (isSet) => isSet === true,
    }),
  },
  refused: { CredentialSpec: "only Windows has credential specs" },
});

const healthConfig = record<HealthCheck>("HealthConfig", {
  fields: {
    test: field("Test", texts),
    intervalMs: field("Interval", duration),
    timeoutMs: field("Timeout", duration),
    startPeriodMs: field("StartPeriod", duration),
    startIntervalMs: field("StartInterval", duration),
    retries: field("Retries", count),
  },
});

type DnsConfig = NonNullable<ContainerSpec["dns"]>;

const dnsConfig = record<DnsConfig>("DNSConfig", {
  fields: {
    servers: field("Nameservers", zeroAsAbsent(texts)),
    search: field("Search", zeroAsAbsent(texts)),
    options: field("Options", zeroAsAbsent(texts)),
  },
});

/** Written even if it is empty, as the docker command sends it. */
const dns: Codec<DnsConfig | undefined> = {
  read: zeroAsAbsent(dnsConfig).read,
  write: (value, style) => dnsConfig.write(value ?? {}, style),
};

const ulimit = record("Ulimit", {
  fields: {
    name: alwaysWritten("Name", text),
    soft: alwaysWritten("Soft", integer),
    hard: alwaysWritten("Hard", integer),
  },
});

const device = record<Device>("DeviceMapping", {
  fields: {
    source: field("PathOnHost", text),
    target: field("PathInContainer", text),
    permissions: field("CgroupPermissions", text),
  },
});

const fileTarget = record("FileTarget", {
  fields: {
    name: alwaysWritten("Name", text),
    uid: alwaysWritten("UID", text),
    gid: alwaysWritten("GID", text),
    mode: alwaysWritten("Mode", count),
  },
});

function fileReference(kind: "Secret" | "Config", refused = {}): Codec<FileReference> {
  const fields = {
    file: alwaysWritten("File", fileTarget),
    id: alwaysWritten(`${kind}ID`, text),
    name: alwaysWritten(`${kind}Name`, text),
  };
  return record(`${kind}Reference`, { fields, refused });
}

const secretReference = fileReference("Secret");
const configReference = fileReference("Config", { Runtime: "only Windows has credential specs" });

const imageCopy = record<ImageCopy>("ImageCopy", {
  fields: {
    image: field("Image", text),
    digest: field("Digest", text),
    architecture: field("Architecture", text),
  },
});

/**
 * The container spec without networks and credentials, which Docker's API keeps elsewhere. The
 * managers derive `templates` and `ownUser`.
 */
export type PlainContainerSpec = Omit<
  ContainerSpec,
  "engineNetwork" | "registryAuth" | "templates" | "ownUser"
>;

export const containerSpec: Codec<PlainContainerSpec> = record<PlainContainerSpec>(
  "ContainerSpec",
  {
    fields: {
      image: field("Image", text),
      imageCopy: field("ImageCopy", nullable(imageCopy)),
      labels: field("Labels", textMap),
      command: field("Command", texts),
      args: field("Args", texts),
      hostname: field("Hostname", text),
      env: field("Env", texts),
      dir: field("Dir", text),
      bundle: field("Bundle", zeroAsAbsent(text)),
      user: field("User", text),
      groups: field("Groups", zeroAsAbsent(texts)),
      privileges: field("Privileges", zeroAsAbsent(privileges)),
      init: alwaysWritten("Init", nullable(flag)),
      stopSignal: field("StopSignal", stopSignal),
      tty: field("TTY", flag),
      openStdin: field("OpenStdin", zeroAsAbsent(flag)),
      readOnly: field("ReadOnly", flag),
      mounts: field("Mounts", zeroAsAbsent(list(mount))),
      stopGracePeriodMs: alwaysWritten(
        "StopGracePeriod",
        withHiddenDefault(duration, DEFAULT_STOP_GRACE_PERIOD_MS),
      ),
      healthCheck: field("Healthcheck", zeroAsAbsent(healthConfig)),
      hosts: field("Hosts", zeroAsAbsent(texts)),
      dns: alwaysWritten("DNSConfig", dns),
      secrets: field("Secrets", zeroAsAbsent(list(secretReference))),
      configs: field("Configs", zeroAsAbsent(list(configReference))),
      sysctls: field("Sysctls", zeroAsAbsent(textMap)),
      capabilityAdd: field("CapabilityAdd", zeroAsAbsent(texts)),
      capabilityDrop: field("CapabilityDrop", zeroAsAbsent(texts)),
      ulimits: field("Ulimits", zeroAsAbsent(list(ulimit))),
      oomScoreAdjust: field("OomScoreAdj", zeroAsAbsent(integer)),
      privileged: field("Privileged", zeroAsAbsent(flag)),
      hostPid: field("HostPID", zeroAsAbsent(flag)),
      devices: field("Devices", zeroAsAbsent(list(device))),
    },
    settled: { Isolation: { values: ["", "default"], shows: "default" } },
  },
);
