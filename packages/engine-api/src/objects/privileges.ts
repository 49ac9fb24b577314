import type { Privileges } from "@waggle/swarm-state";
import { convert } from "../json/codec.ts";
import { field, record, type RecordCodec, shown } from "../json/record.ts";
import { flag, optional, text, word } from "../json/values.ts";

type Seccomp = NonNullable<Privileges["seccomp"]>;
type SeLinux = NonNullable<Privileges["seLinux"]>;

/** Docker encodes the profile as base64. */
const profile = convert(text, {
  read: (base64) => Buffer.from(base64, "base64").toString("utf8"),
  write: (json) => Buffer.from(json).toString("base64"),
});

export const seccompOptions: RecordCodec<Seccomp> = record<Seccomp>("SeccompOpts", {
  fields: {
    mode: field(
      "Mode",
      word(["default", "unconfined", "custom"], {
        zero: "default",
        unknown: (mode) => `invalid Seccomp mode: ${JSON.stringify(mode)}`,
      }),
    ),
    profile: field("Profile", profile),
  },
});

interface AppArmor {
  readonly mode: NonNullable<Privileges["appArmor"]>;
}

export const appArmorOptions: RecordCodec<AppArmor> = record<AppArmor>("AppArmorOpts", {
  fields: {
    mode: field(
      "Mode",
      word(["default", "disabled"], {
        zero: "default",
        unknown: (mode) => `invalid AppArmor mode: ${JSON.stringify(mode)}`,
      }),
    ),
  },
});

export const seLinuxContext: RecordCodec<SeLinux> = record<SeLinux>("SELinuxContext", {
  fields: {
    disable: shown("Disable", flag),
    user: shown("User", text),
    role: shown("Role", text),
    type: shown("Type", text),
    level: shown("Level", text),
  },
});

export const privileges: RecordCodec<Privileges> = record<Privileges>("Privileges", {
  fields: {
    seLinux: field("SELinuxContext", optional(seLinuxContext)),
    seccomp: field("Seccomp", optional(seccompOptions)),
    appArmor: field(
      "AppArmor",
      optional(convert(appArmorOptions, { read: ({ mode }) => mode, write: (mode) => ({ mode }) })),
    ),
    noNewPrivileges: shown("NoNewPrivileges", {
      read: optional(flag).read,
      write: (isSet) => isSet === true,
    }),
  },
  refused: { CredentialSpec: "only Windows has credential specs" },
});
