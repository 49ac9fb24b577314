import { statSync } from "node:fs";
import { join } from "node:path";
import {
  type Context,
  CREDENTIAL_FILES,
  credentialsFolder,
  quote,
  type SshContext,
  type UserContext,
} from "@waggle/client/internal";
import {
  type Machine,
  loadMachines,
  Ssh,
  withMachines,
  withSwarmNode,
} from "@waggle/client/internal/machines";
import { runAsOwner } from "@waggle/machines";
import type { Finding } from "@waggle/node/internal";
import { messageOf } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";
import { describeUser } from "../io/describe.ts";
import { sessionOf } from "../io/session.ts";
import { checkFromOutside } from "./check-from-outside.ts";

/**
 * The findings are between two lines with this word. A login shell may print anything before and
 * after them.
 */
const MARK = "waggle-findings";
const NEEDS_PASSWORD = "waggle-needs-password";

/**
 * A shell fragment that sets `$as` to a passwordless sudo prefix if the node runs as root. Only
 * root can check that node's files and firewall.
 */
const AS_OWNER =
  'as=; if [ -z "$WAGGLE_SOCKET" ] && [ -d /var/lib/waggle ] && [ "$(id -u)" -gt 0 ]; then if sudo -n true 2>/dev/null; then as="sudo -n -H";' +
  ` elif LC_ALL=C sudo -n -v 2>&1 | grep -q 'is required'; then echo ${NEEDS_PASSWORD}; fi; fi;`;

/**
 * Runs `doctor` with these options on each machine of a context. One that does not answer is a
 * fault.
 */
export async function checkContext(
  { name, machines }: SshContext,
  options: readonly string[],
  io: CliIo,
): Promise<Finding[]> {
  const args = ["doctor", "--format=json", ...options].map(quote).join(" ");
  const doctor = `$as "$(command -v swarm-node || echo swarm-node)" --context=local ${args}`;
  const run = async (ssh: Ssh) => {
    const script = `${withSwarmNode(ssh.address)} ${AS_OWNER} echo; echo ${MARK}; ${doctor}; code=$?; echo ${MARK}`;
    return { ssh, script, ...(await ssh.run(`${script}; exit $code`, { signal: io.signal })) };
  };
  const results = await Promise.all(machines.map((address) => run(new Ssh(address, io.env))));
  const session = sessionOf(name, { ...io, out: io.err });
  const findings: Finding[] = [];
  // One after the other, because each may ask for a password.
  for (const { ssh, script, output, failure } of results) {
    const withoutRoot = (error: unknown): string => {
      const message = `some checks need root, but ${messageOf(error).replace(`${ssh.address.url}: `, "")}`;
      findings.push({
        check: "sudo",
        level: "warning",
        subject: `${ssh.address.destination} sudo`,
        message,
      });
      return output;
    };
    const full = output.includes(NEEDS_PASSWORD)
      ? await runAsOwner(ssh, script, session).catch(withoutRoot)
      : output;
    findings.push(...readFindings(ssh, full, failure));
  }
  return findings;
}

/**
 * Parses the output of a remote `doctor`.
 *
 * @param failure - Reported only if there are no findings, because `doctor` also exits with 1 when
 *   it finds a fault.
 */
function readFindings({ address }: Ssh, output: string, failure: Error | undefined): Finding[] {
  const [, printed = ""] = output.split(new RegExp(`^${MARK}$`, "m"));
  const json = /^\[$.*^\]$/ms.exec(printed)?.[0];
  if (json === undefined) {
    const message = messageOf(failure ?? "its `doctor` printed no findings");
    return [{ check: "ssh", level: "fault", subject: "ssh", message }];
  }
  return (JSON.parse(json) as Finding[]).map((finding) => ({
    ...finding,
    subject: `${address.destination} ${finding.subject}`,
  }));
}

/**
 * Probes the published addresses of a context's swarm. If no manager responds, other checks report
 * that.
 */
export async function checkAddresses(context: Context, { env, signal }: CliIo): Promise<Finding[]> {
  const notTried = (error: unknown): Finding[] => {
    const message = `not tried from this machine: ${messageOf(error).replace(/\.$/, "")}`;
    return [{ check: "outside-port", level: "warning", subject: "ports and routes", message }];
  };
  const findings = await withMachines(
    loadMachines(context, env, "never"),
    signal,
    async (client) => {
      const { ControlAvailable: isManager, Error: error } = (await client.info()).Swarm;
      return isManager && error === "" ? checkFromOutside(client, env).catch(notTried) : [];
    },
  ).catch(() => []);
  signal.throwIfAborted();
  return findings;
}

/**
 * Checks the key's file, and that each manager serves the user. The managers' machines need ssh to
 * be checked.
 */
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
  const findings = await Promise.all(loadMachines(context, io.env).map(check));
  const isServed = findings.some(({ level }) => level === "ok");
  return [
    ...checkKeyFile(context, io),
    ...findings.map((finding) => (isServed ? asWarning(finding, context) : finding)),
  ];
}

/** Downgrades a finding to a warning, because commands work as long as one manager responds. */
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
