/**
 * Why a command for machines has stopped. The message says what was changed, and what to do.
 *
 * | code | cause | changed | retry |
 * | --- | --- | --- | --- |
 * | `invalid-argument` | the options or the context do not fit the swarm, or a name is ambiguous | no | with other arguments |
 * | `not-found` | the swarm has no such machine | no | with another name |
 * | `unreachable` | ssh does not reach a node, or no manager of the context serves | no | when it responds |
 * | `needed` | the swarm, its quorum or a service needs the machine | see the message | after a replacement, or with `--force` |
 * | `release-too-old` | a node, or a held update, has a release that this one cannot work with | no | after the upgrade step in the message |
 * | `unmet-prerequisite` | Node.js cannot be installed or started on some machines | no node was | after fixing the cause |
 * | `no-node-program` | Node.js cannot be downloaded, or its archive cannot be used | no | yes, or with `--node-archive` |
 * | `install-failed` | the programs that a node needs were not installed | the node was not | yes |
 * | `foreign-node` | `machine add` did not start the node, so it cannot restart it | the release is installed | no |
 * | `not-joined` | the machine cannot enter the swarm | its node may be installed | after fixing the cause |
 * | `network` | the node is in the swarm, but others do not reach it | yes | after fixing the cause |
 * | `locked` | the node waits for the unlock key | yes | after unlocking it |
 * | `not-ready` | a node or its tasks did not reach the wanted state | yes | yes |
 * | `volumes-lost` | volumes were on a former node of the machine | yes | no; choose for each volume |
 * | `not-held` | no earlier release is held, so a rollback is not safe | no | no |
 * | `update-incomplete` | some machines were not updated; see `cause`, if there is one | the others were | yes |
 */
export type MachineErrorCode =
  | "invalid-argument"
  | "not-found"
  | "unreachable"
  | "needed"
  | "release-too-old"
  | "unmet-prerequisite"
  | "no-node-program"
  | "install-failed"
  | "foreign-node"
  | "not-joined"
  | "network"
  | "locked"
  | "not-ready"
  | "volumes-lost"
  | "not-held"
  | "update-incomplete";

/**
 * An error of this package. A failed call to a node is a `ClientError`, and a failed command of ssh
 * a `MachineFailure`.
 */
export class MachineError extends Error {
  override readonly name = "MachineError";
  readonly code: MachineErrorCode;

  constructor(code: MachineErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
