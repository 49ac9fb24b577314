// The fields of the Engine API that the page reads. Specs are sent back whole, with the fields that are not named here.
import type { LoadJson, ManagersJson, NodeNameJson } from "@waggle/engine-api";

interface Versioned {
  readonly ID: string;
  readonly Version: { readonly Index: number };
}

export interface TaskTemplate {
  readonly ContainerSpec?: {
    readonly Secrets?: readonly { readonly SecretName: string }[];
    readonly Configs?: readonly { readonly ConfigName: string }[];
  };
  readonly Placement?: { readonly Constraints?: readonly string[] };
  readonly Networks?: readonly { readonly Target: string }[];
  readonly ForceUpdate?: number;
  readonly Runtime?: string | undefined;
}

export interface ServiceSpec {
  readonly Name: string;
  readonly TaskTemplate: TaskTemplate;
  readonly Mode: { readonly Replicated?: { readonly Replicas?: number } };
}

export interface ServiceJson extends Versioned {
  readonly Spec: ServiceSpec;
  readonly PreviousSpec?: ServiceSpec;
  /** What a rollback restores, if that is not `PreviousSpec`. */
  readonly RollbackSpec?: ServiceSpec;
  readonly Endpoint?: {
    readonly Ports?: readonly {
      readonly Protocol: string;
      readonly TargetPort: number;
      readonly PublishedPort?: number;
    }[];
  };
}

export interface NodeJson extends Versioned {
  readonly Spec: {
    readonly Availability: "active" | "pause" | "drain";
    readonly Labels?: Record<string, string>;
  };
  readonly Description?: {
    readonly Platform?: { readonly OS: string; readonly Architecture: string };
  };
}

export interface TaskJson extends Versioned {
  readonly ServiceID: string;
  readonly NodeID?: string;
  readonly Slot?: number;
  readonly CreatedAt: string;
  readonly Spec: TaskTemplate;
  readonly DesiredState: string;
  readonly Status: {
    readonly State: string;
    readonly Timestamp: string;
    readonly Err?: string;
    readonly ContainerStatus?: { readonly PID: number; readonly ExitCode: number };
  };
  readonly NetworksAttachments?: readonly { readonly Addresses: readonly string[] }[];
}

export interface Finding {
  readonly Severity: "problem" | "info";
  readonly Text: string;
  readonly Details: readonly string[];
  readonly Advice: readonly string[];
  readonly Time: string | null;
  readonly Related: readonly {
    readonly Kind: string;
    readonly ID: string;
    readonly Name: string;
  }[];
}

export interface ExplanationJson {
  readonly Summary: string;
  readonly Findings: readonly Finding[];
}

export interface PlanJson {
  readonly Summary: string;
  readonly Start: readonly { readonly Name: string; readonly Node: NodeNameJson }[];
  readonly Stop: readonly { readonly Name: string; readonly Node: NodeNameJson | null }[];
  readonly Pending: readonly { readonly Name: string }[];
  readonly Problems: readonly Finding[];
  readonly Notes: readonly string[];
}

export type NodeLoad = LoadJson["Nodes"][number];
export type ManagerJson = ManagersJson["Managers"][number];
