/**
 * Why a node has refused a call, where the HTTP status does not say it. Later releases may add
 * values.
 *
 * | reason | meaning |
 * | --- | --- |
 * | `unknown-route` | the node has an earlier release, which lacks this call |
 * | `out-of-sequence` | the object has changed since it was read |
 * | `leader-unavailable` | the swarm has no leader, or the manager cannot reach it |
 * | `unknown-outcome` | the leader was lost during the call |
 * | `no-such-container` | no task or container has this name |
 * | `not-a-directory` | an archive should be unpacked into something that is not a folder |
 * | `no-route` | a Docker Engine cannot resolve a registry's name, or has no network that leads there |
 * | `disk-full` | a node has no disk space for the copy of a volume |
 * | `cannot-copy-changes` | a node lacks what it needs to copy the changes of a volume |
 * | `pause-too-short` | the changed files of a volume could not be read in the allowed pause |
 * | `damaged` | a file in the copy of a volume differs from its original |
 * | `store-is-read` | a restore or an export is currently reading the copy store |
 */
export type ClientErrorReason =
  | "unknown-route"
  | "out-of-sequence"
  | "leader-unavailable"
  | "unknown-outcome"
  | "no-such-container"
  | "not-a-directory"
  | "no-route"
  | "disk-full"
  | "cannot-copy-changes"
  | "pause-too-short"
  | "damaged"
  | "store-is-read";
