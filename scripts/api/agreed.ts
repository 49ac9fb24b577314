const controlMethods = (
  "countNodes explain findIds getConfig getNetwork getNetworkWarnings getSecret getServiceWarnings listConfigs" +
  " listNetworks listSecrets previewChange createAttachment createConfig createNetwork createSecret" +
  " finishClusterUpgrade rebalanceService removeAttachment removeConfig removeNetwork removeSecret" +
  " updateAttachment updateConfig updateSecret"
).split(" ");

/** 63c8fc0 added these as required members to interfaces that users implement. That broke programs for 59845c1. */
const optionalAgain = [
  ...controlMethods.map((name) => `@waggle/swarm-manager: ControlApi.${name}`),
  "@waggle/swarm-manager: ServiceView.completedTasks",
  "@waggle/swarm-state: SwarmStore.fork",
  "@waggle/swarm-state: SwarmStore.latestMs",
];

/** State versions 8 and 9 added these kinds of objects. */
const kindsWithoutSpec = ["Volume", "Artifact", "Stack", "User", "Certificate", "Issuers"];

const plannedVolume =
  '@waggle/swarm-manager: PlannedChange.object may now be `Omit<Volume, "version" | "specIndex" | "createdAtMs" | "updatedAtMs">`, which has no addresses, desiredState, genericResources, hostPorts, isOneOfMany, jobIteration, keptUntilMs, mayStay, movedFrom, mustMove, relayNetworkIds, requiredVolumes, restarts, runningSinceMs, service, serviceId, slot, spec, specVersion, startAfterMs, status, stopCause, targetPorts';

/**
 * Intended losses compared with `api/promised`: the line that `npm run api` prints, and the reason. The command also fails
 * if an entry no longer applies. So the members above cannot become required again.
 */
export const exceptions: Readonly<Record<string, string>> = Object.fromEntries([
  ...optionalAgain.map((member): [string, string] => [
    `${member} may now be missing`,
    "Implementations for 59845c1 lack it. The packages return types that have it, whose names begin with Full.",
  ]),
  ...kindsWithoutSpec.map((kind): [string, string] => [
    `@waggle/swarm-state: SwarmObject may now be \`${kind}\`, which has no spec`,
    "A new kind of object. Code that checks `kind` before it reads `spec` is not affected.",
  ]),
  [
    plannedVolume,
    "A new kind of object: the scheduler pins a volume in the write that assigns its task.",
  ],
]);

/**
 * Types that may get required members, although they occur in arguments. All other interfaces that users pass in get only
 * optional ones.
 */
export const services: ReadonlySet<string> = new Set([
  // Users pass in only its method `propose`.
  "@waggle/raft#RaftNode",
  // It reads the store's own indexes. A user's store hands on the views of `createSwarmStore`.
  "@waggle/swarm-state#View",
]);
