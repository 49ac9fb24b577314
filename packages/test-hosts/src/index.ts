export { type CommandOptions, CommandError } from "./command.ts";
export { type Disk, mountDisk } from "./disk.ts";
export { type Host } from "./host.ts";
export { createHosts, removeKeptHosts, type Hosts, type HostsOptions } from "./hosts.ts";
export { loadTestImage, type ImageConfig, type TestImageOptions } from "./image.ts";
export { type Registry, type RegistryOptions, startRegistry } from "./registry.ts";
export { type HostsNeeds, missingForHosts } from "./requirements.ts";
export { type Capture, startCapture } from "./capture.ts";
export { filesWith } from "./files-with.ts";
