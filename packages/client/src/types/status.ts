/** A problem or a risk. Its texts are for people. */
export interface ConcernJson {
  /** The code of a risk, or the cause of a problem. Later releases add codes. */
  Code: string;
  /** Absent if it concerns the whole swarm. Empty for the services outside of stacks. */
  Stack?: string | undefined;
  Text: string;
  /** The command or Compose key that removes it. */
  Advice: string;
}

/** A service of which no task would be left. */
export interface ServiceLossJson {
  Name: string;
  Stack: string;
  /**
   * Why it would not start elsewhere by itself: the codes of risks, or `cluster-member`. Empty if
   * it would.
   */
  Reasons: string[];
}

/** A volume or host path that would be lost. */
export interface DataLossJson {
  Name: string;
  Stack: string;
  /** What has the newest data on other machines. Absent if all of it would be lost. */
  Survivor?: "standby" | "backup" | "cluster" | undefined;
  /** The age of the standby copy or the backup, in seconds. Later writes would be lost. */
  AgeSeconds?: number | undefined;
}

/** What the loss of one machine would cost. */
export interface MachineLossJson {
  NodeID: string;
  Name: string;
  /** Whether it is down already. */
  Down: boolean;
  /** Whether the other managers would be no majority, so that nothing could be replaced. */
  LosesQuorum: boolean;
  Services: ServiceLossJson[];
  Data: DataLossJson[];
}

/** How many objects of one kind work. */
export interface WorkingCountJson {
  Working: number;
  Total: number;
}

/** Whether everything runs, what the loss of each machine would cost, and what to do. */
export interface StatusJson {
  Nodes: WorkingCountJson;
  Managers: WorkingCountJson;
  /** A service works if all its replicas run. Jobs are left out. */
  Services: WorkingCountJson;
  /** The age of the last complete backup. */
  BackupAgeSeconds?: number | undefined;
  /** What is wrong now. Alerts report the same problems once they have lasted. */
  Problems: ConcernJson[];
  /** What works now, but would make a failure worse. */
  Risks: ConcernJson[];
  /** The risks that all services concerned have accepted. */
  Accepted: ConcernJson[];
  /** The machines whose loss would cost something, the worst first. */
  Losses: MachineLossJson[];
  /** False if a list was cut, or the time for the computation ran out. */
  Complete: boolean;
}
