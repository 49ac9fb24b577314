import * as z from "zod";

/*
 * The fields of the Engine API's responses that the command line uses. `looseObject` keeps all other fields, so that
 * `inspect` shows them and `update` sends them back.
 */

const meta = { ID: z.string(), Version: z.object({ Index: z.number().default(0) }) };

const tlsInfo = z
  .looseObject({ TrustRoot: z.string().optional(), CertIssuerPublicKey: z.string().optional() })
  .optional();

export const nodeSchema = z.looseObject({
  ...meta,
  Spec: z.looseObject({
    Name: z.string().optional(),
    Labels: z.record(z.string(), z.string()).nullish(),
    Role: z.string(),
    Availability: z.string(),
  }),
  Description: z.looseObject({ Hostname: z.string().default(""), TLSInfo: tlsInfo }).optional(),
  Status: z.looseObject({
    State: z.string(),
    Message: z.string().optional(),
    Conditions: z.array(z.looseObject({ Kind: z.string() })).optional(),
    Addr: z.string().optional(),
  }),
  ManagerStatus: z
    .looseObject({
      Leader: z.boolean().optional(),
      Learner: z.boolean().optional(),
      Reachability: z.string(),
      Addr: z.string().optional(),
    })
    .optional(),
});
export type ApiNode = z.output<typeof nodeSchema>;

const serviceSpecSchema = z.looseObject({
  Name: z.string(),
  Labels: z.record(z.string(), z.string()).nullish(),
  TaskTemplate: z.looseObject({
    ContainerSpec: z.looseObject({
      Image: z.string(),
      Command: z.array(z.string()).nullish(),
      Args: z.array(z.string()).nullish(),
      Env: z.array(z.string()).nullish(),
    }),
    ForceUpdate: z.number().default(0),
  }),
  Mode: z.looseObject({
    Replicated: z.looseObject({ Replicas: z.number().default(1) }).optional(),
    Global: z.looseObject({}).optional(),
    ReplicatedJob: z
      .looseObject({
        MaxConcurrent: z.number().default(1),
        TotalCompletions: z.number().default(1),
      })
      .optional(),
    GlobalJob: z.looseObject({}).optional(),
  }),
});

/** The run of a job. Docker omits 0. */
const iterationSchema = z.looseObject({ Index: z.number().default(0) });

export const serviceSchema = z.looseObject({
  ...meta,
  CreatedAt: z.string().optional(),
  UpdatedAt: z.string().optional(),
  Spec: serviceSpecSchema,
  UpdateStatus: z.looseObject({ State: z.string(), Message: z.string().optional() }).optional(),
  ServiceStatus: z
    .looseObject({
      RunningTasks: z.number(),
      DesiredTasks: z.number(),
      CompletedTasks: z.number().default(0),
    })
    .optional(),
  JobStatus: z.looseObject({ JobIteration: iterationSchema }).optional(),
});
export type ApiService = z.output<typeof serviceSchema>;

export const taskSchema = z.looseObject({
  ...meta,
  ServiceID: z.string(),
  Slot: z.number().default(0),
  NodeID: z.string().default(""),
  DesiredState: z.string(),
  JobIteration: iterationSchema.optional(),
  Spec: z.looseObject({ ContainerSpec: z.looseObject({ Image: z.string() }) }),
  Status: z.looseObject({
    Timestamp: z.string(),
    State: z.string(),
    Message: z.string().optional(),
    Err: z.string().optional(),
    ContainerStatus: z
      .looseObject({ PID: z.number().optional(), ExitCode: z.number().optional() })
      .nullish(),
  }),
});
export type ApiTask = z.output<typeof taskSchema>;

export const infoSchema = z.looseObject({
  Name: z.string().optional(),
  ServerVersion: z.string().optional(),
  Swarm: z.looseObject({
    NodeID: z.string(),
    NodeAddr: z.string().optional(),
    LocalNodeState: z.string(),
    ControlAvailable: z.boolean(),
    Error: z.string().optional(),
    RemoteManagers: z.array(z.object({ NodeID: z.string(), Addr: z.string() })).nullish(),
    Raft: z
      .looseObject({
        Role: z.string(),
        Term: z.number(),
        Voters: z.number(),
        Learners: z.number(),
        PreVote: z.boolean(),
        CheckQuorum: z.boolean(),
      })
      .optional(),
    Nodes: z.number().optional(),
    Managers: z.number().optional(),
  }),
});

export const swarmSchema = z.looseObject({
  ...meta,
  Spec: z.looseObject({
    CAConfig: z.looseObject({ ForceRotate: z.number().optional() }).optional(),
  }),
  JoinTokens: z.object({ Worker: z.string(), Manager: z.string() }),
  TLSInfo: tlsInfo,
  RootRotationInProgress: z.boolean().optional(),
  CertificateUpgrade: z.string().optional(),
});
export type ApiSwarm = z.output<typeof swarmSchema>;

export const recoverySchema = z.looseObject({
  NodeID: z.string(),
  LastEntry: z.object({ Term: z.number(), Index: z.number() }),
  UnconfirmedEntries: z.number(),
  RemovedManagers: z.array(
    z.object({ NodeID: z.string(), Hostname: z.string(), Addr: z.string() }),
  ),
  Nodes: z.number(),
  Services: z.number(),
  Backup: z.string(),
});
export type ApiRecovery = z.output<typeof recoverySchema>;

export const dashboardSchema = z.object({ URL: z.string() });
export const createdSchema = z.object({ ID: z.string(), Warnings: z.array(z.string()).nullish() });
export const nothing = z.unknown();
