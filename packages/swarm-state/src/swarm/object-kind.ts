/** The kinds of objects. */
export type ObjectKind =
  | "cluster"
  | "node"
  | "service"
  | "task"
  | "network"
  | "secret"
  | "config"
  | "stack"
  | "revision"
  | "artifact"
  | "volume"
  | "certificate"
  | "issuers"
  | "user"
  | "alerts"
  | "variables"
  | "offsite";
