import type { Privileges } from "@waggle/swarm-state";
import { type Codec, convert } from "../json/codec.ts";
import { field, record, shown } from "../json/record.ts";
import { flag, invalid, optional, text, word, wrapped } from "../json/values.ts";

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
