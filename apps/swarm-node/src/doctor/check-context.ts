import { quote, type SshContext } from "@waggle/client/internal";
import { Ssh, withSwarmNode } from "@waggle/client/internal/machines";
import type { Finding } from "@waggle/node/host";
import { messageOf } from "../errors.ts";
import type { CliIo } from "../io/cli-io.ts";

/** Only root can check the files and the firewall of root's node. */
const AS_OWNER =
  'as=; if [ -z "$WAGGLE_SOCKET" ] && [ -d /var/lib/waggle ] && [ "$(id -u)" -gt 0 ] && sudo -n true 2>/dev/null; then as="sudo -n -H"; fi;';

/** Runs `doctor` with these options on each machine of a context. One that does not answer is a fault. */
export async function checkContext(
  { machines }: SshContext,
  options: readonly string[],
  { env, signal }: CliIo,
): Promise<Finding[]> {
  const args = ["doctor", "--format=json", ...options].map(quote).join(" ");
  const check = async (ssh: Ssh): Promise<Finding[]> => {
    const { address } = ssh;
    const program = '"$(command -v swarm-node || echo swarm-node)"';
    const script = `${withSwarmNode(address)} ${AS_OWNER} exec $as ${program} --context=local ${args}`;
    const { output, failure } = await ssh.run(script, { signal });
    // The exit code also tells of faults, and the start files of a shell may print something first.
    const json = /^\[$.*^\]$/ms.exec(output)?.[0];
    if (json === undefined) {
      const message = messageOf(failure ?? "its `doctor` printed no findings");
      return [{ check: "ssh", level: "fault", subject: "ssh", message }];
    }
    return (JSON.parse(json) as Finding[]).map((finding) => ({
      ...finding,
      subject: `${address.destination} ${finding.subject}`,
    }));
  };
  return (await Promise.all(machines.map((address) => check(new Ssh(address, env))))).flat();
}
