export {
  ComposeError,
  type ComposeErrorCode,
  formatNotice,
  isComposeError,
  type Notice,
  type SourceLocation,
} from "./errors.ts";
export { type FileSystem, nodeFileSystem } from "./file-system.ts";
export { findProject, type ProjectOutline } from "./load/find-project.ts";
export { loadProject } from "./load/load-project.ts";
export { type LoadedVariables, loadVariables } from "./load/load-variables.ts";
export type { Build } from "./model/build.ts";
export type {
  Bytes,
  DeviceRequest,
  Duration,
  Extensible,
  FileReference,
  Hook,
  Named,
  Ulimit,
} from "./model/common.ts";
export type {
  Deploy,
  GenericResource,
  Placement,
  Resources,
  RestartPolicy,
  UpdateConfig,
} from "./model/deploy.ts";
export type { Job, JobSchedule } from "./model/job.ts";
export type {
  AddressPool,
  ComposeModel,
  FileObject,
  LanguageModel,
  Network,
  Project,
  Resource,
  VariableOverride,
  VariableReference,
  BlankVariable,
  Volume,
} from "./model/project.ts";
export type {
  Attachment,
  BindOptions,
  Dependency,
  Device,
  Healthcheck,
  Mount,
  Port,
  Service,
  Step,
} from "./model/service.ts";
export type { LoadOptions } from "./options.ts";
export { printModel } from "./print.ts";
export { parseBytes, parseDuration } from "./units.ts";
