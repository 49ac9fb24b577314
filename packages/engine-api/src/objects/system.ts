import type { InfoJson, VersionJson } from "@waggle/client";
import {
  API_VERSION,
  API_VERSION_MIN,
  commonApiVersion,
  commonApiVersionMin,
} from "../http/api-version.ts";
import type { SystemInfo } from "../ports.ts";

/** Go's names of architectures, which clients expect here. */
const goArchitectures: Readonly<Record<string, string>> = { x86_64: "amd64", aarch64: "arm64" };

/** The response of `/version` for a node without a Docker Engine. */
export function writeVersion(system: SystemInfo): VersionJson {
  const common = {
    ApiVersion: API_VERSION,
    MinAPIVersion: API_VERSION_MIN,
    Os: system.osType,
    Arch: goArchitectures[system.architecture] ?? system.architecture,
    KernelVersion: system.kernelVersion,
    ...(system.gitCommit === "" ? {} : { GitCommit: system.gitCommit }),
    ...(system.buildTime === "" ? {} : { BuildTime: system.buildTime }),
  };
  return {
    Platform: { Name: "Waggle" },
    Components: [
      {
        Name: "Engine",
        Version: system.version,
        Details: { ...common, GoVersion: system.runtimeVersion, Experimental: "false" },
      },
    ],
    Version: system.version,
    ...common,
    GoVersion: system.runtimeVersion,
  };
}

/** The used part of Docker's response of `/version`. */
export interface EngineVersion {
  readonly Version: string;
  readonly ApiVersion?: string;
  readonly MinAPIVersion?: string;
  readonly Components?: VersionJson["Components"] | null;
}

/** The Docker Engine's version, with Waggle as an additional component. */
export function writeVersionWithEngine(engine: EngineVersion, system: SystemInfo): VersionJson {
  const versions = {
    ApiVersion: commonApiVersion(engine.ApiVersion ?? API_VERSION),
    MinAPIVersion: commonApiVersionMin(engine.MinAPIVersion ?? API_VERSION_MIN),
  };
  const components = (engine.Components ?? []).map((component) =>
    component.Name === "Engine"
      ? { ...component, Details: { ...component.Details, ...versions } }
      : component,
  );
  const { gitCommit: GitCommit, runtimeVersion: Runtime } = system;
  const details = { ...(GitCommit === "" ? {} : { GitCommit }), Runtime };
  return {
    ...engine,
    ...versions,
    Platform: { Name: "Waggle" },
    Components: [...components, { Name: "Waggle", Version: system.version, Details: details }],
  };
}

/** The response of `/info` without the swarm's part. */
export type EngineInfo = Pick<InfoJson, "Name" | "ServerVersion"> & Partial<InfoJson>;

/** Returns the `/info` fields of a node without a Docker Engine. */
export function writeInfo(system: SystemInfo, nowMs: number): EngineInfo {
  return {
    // As in `docker ps`, which does not list plain processes.
    Containers: 0,
    ContainersRunning: 0,
    ContainersPaused: 0,
    ContainersStopped: 0,
    Images: 0,
    Driver: "process",
    DriverStatus: [],
    LoggingDriver: "json-file",
    CgroupDriver: "none",
    Plugins: { Volume: [], Network: [], Authorization: null, Log: ["json-file"] },
    KernelVersion: system.kernelVersion,
    OperatingSystem: system.operatingSystem,
    OSType: system.osType,
    Architecture: system.architecture,
    NCPU: system.cpus,
    MemTotal: system.memoryBytes,
    Name: system.hostname,
    DockerRootDir: system.rootDirectory,
    Debug: false,
    Labels: Object.entries(system.labels ?? {}).map(([key, value]) => `${key}=${value}`),
    ExperimentalBuild: false,
    ServerVersion: system.version,
    RegistryConfig: { InsecureRegistryCIDRs: [], IndexConfigs: {}, Mirrors: [] },
    IndexServerAddress: "",
    LiveRestoreEnabled: true,
    SecurityOptions: [],
    Runtimes: { process: { path: "process" } },
    DefaultRuntime: "process",
    SystemTime: new Date(nowMs).toISOString(),
    CgroupVersion: "",
    OSVersion: "",
    CDISpecDirs: [],
    InitBinary: "",
    ContainerdCommit: { ID: "" },
    RuncCommit: { ID: "" },
    InitCommit: { ID: "" },
    HttpProxy: "",
    HttpsProxy: "",
    NoProxy: "",
    NFd: 0,
    NGoroutines: 0,
    NEventsListener: 0,
  };
}
