import { codeOf, messageOf } from "../errors.ts";

/** Explains why no node answers at a socket, and what to do. */
export function describeNoAnswer(socketPath: string, cause: unknown): string {
  if (codeOf(cause) === "EACCES") {
    return (
      `this user is not allowed to open the node's socket ${socketPath}. Run the command as the user that runs the node, as a` +
      " member of its group, or as root."
    );
  }
  return (
    `no node answers at ${socketPath} (${messageOf(cause)}). Is \`swarm-node run\` running, and is this its --socket or` +
    " --data-dir? Each user has another default: for a node that root runs, use sudo."
  );
}
