/** The lifecycle state of a replica. `removed`: it stopped because it is no longer a member. */
export type ReplicaState = "running" | "removed" | "stopped" | "failed";
