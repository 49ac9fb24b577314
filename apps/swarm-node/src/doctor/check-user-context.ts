import { statSync } from "node:fs";
import { join } from "node:path";
import { CREDENTIAL_FILES, credentialsFolder, type UserContext } from "@waggle/client/internal";
import { type Machine, machinesOf, withMachines } from "@waggle/client/internal/machines";
import type { Finding } from "@waggle/node/host";
import { messageOf } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { describeUser } from "../io/describe.ts";

/** Checks the key's file, and that each manager serves the user. The managers' machines need ssh to be checked. */
export async function checkUserContext(context: UserContext, io: CliIo): Promise<Finding[]> {
  const check = async (machine: Machine): Promise<Finding> => {
    const about = { check: "user", subject: machine.address.url };
    try {
      const user = await withMachines([machine], io.signal, ({ users }) => users.whoAmI());
      return { ...about, level: "ok", message: `it serves ${describeUser(user)}` };
    } catch (error) {
      const message = messageOf(error).replace(`${about.subject}: `, "").replace(/\.$/, "");
      return { ...about, level: "fault", message };
    }
  };
  const findings = await Promise.all(machinesOf(context, io.env).map(check));
  const isServed = findings.some(({ level }) => level === "ok");
  return [
    ...checkKeyFile(context, io),
    ...findings.map((finding) => (isServed ? asWarning(finding, context) : finding)),
  ];
}

/** Commands work while one manager serves. */
function asWarning(finding: Finding, { name, credentials }: UserContext): Finding {
  if (finding.level === "ok") return finding;
  const forget = `swarm-node context rm ${name} ${finding.subject}`;
  const fix = `if it is no longer a manager: ${credentials ? "export the context again" : forget}`;
  return { ...finding, level: "warning", fix };
}

function checkKeyFile({ name, credentials }: UserContext, { env }: CliIo): Finding[] {
  if (credentials !== undefined) return [];
  const file = join(credentialsFolder(name, env), CREDENTIAL_FILES.key);
  if ((statSync(file).mode & 0o077) === 0) return [];
  const message = "other users of this machine may be able to read it";
  return [
    { check: "key-file", level: "warning", subject: file, message, fix: `chmod 600 ${file}` },
  ];
}
