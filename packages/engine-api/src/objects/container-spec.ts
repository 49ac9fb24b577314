import { DEFAULT_STOP_GRACE_PERIOD_MS } from "@waggle/swarm-state";
import type { ContainerSpec, Device, FileReference, HealthCheck } from "@waggle/swarm-state";
import type { ImageCopy, Privileges } from "@waggle/swarm-state";
import { type Codec, convert } from "../json/codec.ts";
import { field, record, shown } from "../json/record.ts";
import {
  count,
  duration,
  flag,
  integer,
  invalid,
  list,
  nullable,
  optional,
  orHidden,
  text,
  textMap,
  texts,
  word,
  wrapped,
} from "../json/values.ts";
import { mount } from "./mount.ts";
import { stopSignal } from "./stop-signal.ts";

/** Docker encodes the profile as base64. */
const profile = convert(text, {
  read: (base64) => Buffer.from(base64, "base64").toString("utf8"),
  write: (json) => Buffer.from(json).toString("base64"),
});

const seccompMode = word(invalid("Seccomp mode"), ["default", "unconfined", "custom"], "default");

const seccompOptions = record("SeccompOpts", {
  fields: { mode: field("Mode", seccompMode), profile: field("Profile", profile) },
});

const appArmorMode = word(invalid("AppArmor mode"), ["default", "disabled"], "default");

const seLinuxContext = record("SELinuxContext", {
  fields: {
    disable: shown("Disable", flag),
    user: shown("User", text),
    role: shown("Role", text),
    type: shown("Type", text),
    level: shown("Level", text),
  },
});

export const privileges: Codec<Privileges> = record<Privileges>("Privileges", {
  fields: {
    seLinux: field("SELinuxContext", optional(seLinuxContext)),
    seccomp: field("Seccomp", optional(seccompOptions)),
    appArmor: field("AppArmor", optional(wrapped("AppArmorOpts", field("Mode", appArmorMode)))),
    noNewPrivileges: shown("NoNewPrivileges", {
      read: optional(flag).read,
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
    servers: field("Nameservers", optional(texts)),
    search: field("Search", optional(texts)),
    options: field("Options", optional(texts)),
  },
});

/** Written even if it is empty, as the docker command sends it. */
const dns: Codec<DnsConfig | undefined> = {
  read: optional(dnsConfig).read,
  write: (value, style) => dnsConfig.write(value ?? {}, style),
};

const ulimit = record("Ulimit", {
  fields: { name: shown("Name", text), soft: shown("Soft", integer), hard: shown("Hard", integer) },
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
    name: shown("Name", text),
    uid: shown("UID", text),
    gid: shown("GID", text),
    mode: shown("Mode", count),
  },
});

function fileReference(kind: "Secret" | "Config", refused = {}): Codec<FileReference> {
  const fields = {
    file: shown("File", fileTarget),
    id: shown(`${kind}ID`, text),
    name: shown(`${kind}Name`, text),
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
 * The container spec without networks and credentials, which Docker's API keeps elsewhere. The managers derive `templates`.
 */
export type PlainContainerSpec = Omit<
  ContainerSpec,
  "engineNetwork" | "registryAuth" | "templates"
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
      bundle: field("Bundle", optional(text)),
      user: field("User", text),
      groups: field("Groups", optional(texts)),
      privileges: field("Privileges", optional(privileges)),
      init: shown("Init", nullable(flag)),
      stopSignal: field("StopSignal", stopSignal),
      tty: field("TTY", flag),
      openStdin: field("OpenStdin", optional(flag)),
      readOnly: field("ReadOnly", flag),
      mounts: field("Mounts", optional(list(mount))),
      stopGracePeriodMs: shown("StopGracePeriod", orHidden(duration, DEFAULT_STOP_GRACE_PERIOD_MS)),
      healthCheck: field("Healthcheck", optional(healthConfig)),
      hosts: field("Hosts", optional(texts)),
      dns: shown("DNSConfig", dns),
      secrets: field("Secrets", optional(list(secretReference))),
      configs: field("Configs", optional(list(configReference))),
      sysctls: field("Sysctls", optional(textMap)),
      capabilityAdd: field("CapabilityAdd", optional(texts)),
      capabilityDrop: field("CapabilityDrop", optional(texts)),
      ulimits: field("Ulimits", optional(list(ulimit))),
      oomScoreAdjust: field("OomScoreAdj", optional(integer)),
      privileged: field("Privileged", optional(flag)),
      hostPid: field("HostPID", optional(flag)),
      devices: field("Devices", optional(list(device))),
    },
    settled: { Isolation: { values: ["", "default"], shows: "default" } },
  },
);
