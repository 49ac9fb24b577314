import type { SshAddress } from "./addresses.ts";
import { type FailureKind, MachineFailure } from "./tunnel.ts";

/** Exit codes of ssh for its own errors, and of a shell for an unknown program. */
const [SSH_FAILED, NOT_FOUND] = [255, 127];

/** Explains why ssh ended, from its exit code and its messages. */
export function explainExit(
  address: SshAddress,
  code: number | null,
  said: string,
): MachineFailure {
  const login = `${address.port === undefined ? "" : `-p ${address.port} `}${address.destination}`;
  const add = `\`swarm-node machine add ${address.url.slice("ssh://".length)}\``;
  const last = oneLine(said.trim().split("\n").at(-1) ?? "") || `exit code ${code}`;
  const failure = (reason: string, kind?: FailureKind): MachineFailure =>
    new MachineFailure(address, reason, kind);
  if (code === SSH_FAILED) {
    if (said.includes("IDENTIFICATION HAS CHANGED"))
      return failure(
        `its host key has changed. Find out why; \`ssh ${login}\` shows the new key and how to remove the old one.`,
      );
    if (said.includes("Host key verification failed"))
      return failure(
        `its host key is unknown. Run \`ssh ${login}\` once and compare the key, or add it to ~/.ssh/known_hosts.`,
        "login",
      );
    if (/Permission denied \(|Too many authentication failures/.test(said))
      return failure(
        `it refused your key. Check the user's name, and load the key with \`ssh-add\` or install it with \`ssh-copy-id ${login}\`.`,
        "login",
      );
    return failure(`ssh failed (${last}). Check that \`ssh ${login}\` works.`);
  }
  const [, error, socket] = /^dial-stdio: failed (\S+) (.*)/m.exec(said) ?? [];
  if (error === "EACCES")
    return failure(
      `this user may not open the node's socket ${socket}. As root there, add the user to the socket's group. If the user may use sudo, ${add} does that.`,
    );
  if (error !== undefined)
    return failure(`no node runs there (${error} at ${socket}). ${add} starts it.`);
  if (code === NOT_FOUND && last.includes("swarm-node") && !last.includes("exec: /"))
    return failure(`swarm-node is not installed there. ${add} installs it.`, "not-installed");
  if (said.includes("unknown command 'dial-stdio'"))
    return failure(`its swarm-node is too old for contexts. ${add} updates it.`);
  // An error of the program can have several lines.
  const [, own = last] = /^swarm-node: (.*)/ms.exec(said) ?? [];
  return failure(oneLine(own));
}

/** Text from another machine must not add lines or control the terminal. */
function oneLine(text: string): string {
  return text.replaceAll(/\p{Cc}+/gu, " ").trim();
}
