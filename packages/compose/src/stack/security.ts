import { resolve } from "node:path";
import type { ContainerSpecJson, PrivilegesJson } from "@waggle/client";
import { NOT_FOR_PROCESSES } from "./check-keys.ts";
import type { ServiceContext } from "./context.ts";
import { readContent } from "./files.ts";
import { PROFILE_BYTES_MAX } from "./limits.ts";
import type { Diagnostics } from "./diagnostics.ts";

type Security = Pick<
  ContainerSpecJson,
  "Privileges" | "Privileged" | "HostPID" | "Devices" | "CapabilityAdd" | "CapabilityDrop"
>;

const LABEL_PARTS = { user: "User", role: "Role", type: "Type", level: "Level" } as const;

/** Translates `security_opt`, `privileged`, `pid`, `devices`, `cap_add` and `cap_drop`. */
export async function translateSecurity(context: ServiceContext): Promise<Security> {
  const { service, report } = context;
  let Privileges: PrivilegesJson | undefined;
  for (const [index, text] of (service.security_opt ?? []).entries()) {
    Privileges = {
      ...Privileges,
      ...(await translateSecurityOption(
        context,
        text,
        Privileges,
        report.at("security_opt", index),
      )),
    };
  }
  const Devices = service.devices?.map(({ source = "", target, permissions }, index) => {
    if (!source.startsWith("/")) {
      report
        .at("devices", index)
        .refuse(`${source} is not supported. Write the path of the device, such as /dev/dri`);
    }
    return { PathOnHost: source, PathInContainer: target, CgroupPermissions: permissions };
  });
  return {
    Privileges,
    Privileged: service.privileged,
    HostPID: hostPidOf(context),
    Devices,
    CapabilityAdd: capabilitiesOf(service.cap_add),
    CapabilityDrop: capabilitiesOf(service.cap_drop),
  };
}

function hostPidOf({ service, report }: ServiceContext): true | undefined {
  const pid = service.pid ?? "";
  if (pid === "host") return true;
  if (pid !== "") {
    report
      .at("pid")
      .refuse(
        `${pid} is not supported, because tasks can run on different nodes. Use \`host\`, or run both programs in one container`,
      );
  }
  return undefined;
}

/** Normalizes capability names as `docker stack deploy` does. */
function capabilitiesOf(names: readonly string[] = []): string[] {
  return [
    ...new Set(names.map((name) => name.toUpperCase().replace(/^(?!CAP_|ALL$)/, "CAP_"))),
  ].sort();
}

async function translateSecurityOption(
  context: ServiceContext,
  text: string,
  before: PrivilegesJson | undefined,
  report: Diagnostics,
): Promise<PrivilegesJson> {
  const [, name, value = ""] = /^([^:=]*)(?:[:=](.*))?$/s.exec(text) ?? [];
  if (name === "no-new-privileges") return { NoNewPrivileges: !/^(?:false|0)$/i.test(value) };
  if (context.isProcess) report.refuse(NOT_FOR_PROCESSES);
  if (name === "seccomp") return { Seccomp: await readSeccompOption(context, value, report) };
  if (name === "apparmor" && value === "unconfined") return { AppArmor: { Mode: "disabled" } };
  if (name === "apparmor" && value === "docker-default") return {};
  if (name === "label" && value === "disable") return { SELinuxContext: { Disable: true } };
  const part = Object.entries(LABEL_PARTS).find(
    ([key]) => name === "label" && value.startsWith(`${key}:`),
  );
  if (part !== undefined) {
    return {
      SELinuxContext: { ...before?.SELinuxContext, [part[1]]: value.slice(part[0].length + 1) },
    };
  }
  report.refuse(
    `${text} is not supported. Use no-new-privileges, seccomp, label, apparmor=unconfined, or \`privileged\``,
  );
  return {};
}

async function readSeccompOption(
  { project }: ServiceContext,
  value: string,
  report: Diagnostics,
): Promise<PrivilegesJson["Seccomp"]> {
  if (value === "unconfined") return { Mode: value };
  if (value === "builtin") return { Mode: "default" };
  const profile = await readContent(resolve(project.directory, value), PROFILE_BYTES_MAX, report);
  if (profile.length > PROFILE_BYTES_MAX) {
    report.refuse(`${value} has more than ${PROFILE_BYTES_MAX / 1024} KiB. Shorten it`);
  }
  return { Mode: "custom", Profile: profile.toString("base64") };
}
