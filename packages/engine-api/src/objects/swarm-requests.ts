import { DEFAULT_ADDRESS_POOL } from "@waggle/swarm-state";
import type { AddressPool, Availability, ClusterSpec } from "@waggle/swarm-state";
import { unimplemented } from "../errors.ts";
import { type Codec, convert } from "../json/codec.ts";
import { field, record, type RecordCodec } from "../json/record.ts";
import { count, flag, optional, text, texts, word } from "../json/values.ts";
import type { SwarmInitRequest, SwarmJoinRequest, SwarmRecoveryRequest } from "../ports.ts";
import { DATA_PATH_PORT } from "./cluster.ts";
import { DEFAULT_SWARM_SPEC, readOwnRoot, readSwarmSpec, writeSwarmSpec } from "./swarm-spec.ts";

const availability: Codec<Availability> = word(["active", "pause", "drain"], {
  zero: "active",
  unknown: (given) => `invalid Availability: ${JSON.stringify(given)}`,
});

/** The settings of a new swarm. The docker command sends 0 trailing entries if the user sets none. */
const newSwarmSpec: Codec<ClusterSpec> = {
  read: (json) => {
    const spec = readSwarmSpec(json, DEFAULT_SWARM_SPEC);
    if (readOwnRoot(json) !== undefined) {
      throw unimplemented(
        "a new swarm creates its own root. Replace it afterwards with `docker swarm ca --rotate --ca-cert FILE --ca-key FILE`",
      );
    }
    const { raftTrailingEntries } = DEFAULT_SWARM_SPEC;
    return { ...spec, raftTrailingEntries: spec.raftTrailingEntries || raftTrailingEntries };
  },
  write: writeSwarmSpec,
};

interface InitFields extends Omit<SwarmInitRequest, "newCluster"> {
  readonly spec: ClusterSpec;
  readonly autolock: boolean;
  readonly subnets: readonly string[];
  readonly networkBits: number;
  readonly port: number;
}

export const initFields: RecordCodec<InitFields> = record<InitFields>("InitRequest", {
  fields: {
    listenAddress: field("ListenAddr", text),
    advertiseAddress: field("AdvertiseAddr", text),
    dataPathAddress: field("DataPathAddr", optional(text)),
    availability: field("Availability", availability),
    forceNewCluster: field("ForceNewCluster", flag),
    spec: field("Spec", newSwarmSpec),
    autolock: field("AutoLockManagers", flag),
    subnets: field("DefaultAddrPool", texts),
    networkBits: field("SubnetSize", count),
    port: field("DataPathPort", count),
  },
});

export const initRequest: Codec<SwarmInitRequest> = convert<InitFields, SwarmInitRequest>(
  initFields,
  {
    read: ({ spec, autolock, subnets, networkBits, port, ...rest }) => {
      const newCluster = newClusterOf(
        autolock ? { ...spec, autolock } : spec,
        port || DATA_PATH_PORT,
        {
          subnets: subnets.length === 0 ? DEFAULT_ADDRESS_POOL.subnets : subnets,
          networkBits: networkBits || DEFAULT_ADDRESS_POOL.networkBits,
        },
      );
      return newCluster === undefined ? rest : { ...rest, newCluster };
    },
    write: ({ newCluster = {}, ...rest }) => ({
      ...rest,
      ...(newCluster.addressPool ?? DEFAULT_ADDRESS_POOL),
      port: newCluster.dataPathPort ?? 0,
      spec: newCluster.spec ?? DEFAULT_SWARM_SPEC,
      autolock: newCluster.spec?.autolock ?? false,
    }),
  },
);

/** Returns only settings that differ from the defaults. */
function newClusterOf(
  spec: ClusterSpec,
  dataPathPort: number,
  addressPool: AddressPool,
): SwarmInitRequest["newCluster"] {
  const differs = (value: unknown, usual: unknown): boolean =>
    JSON.stringify(value) !== JSON.stringify(usual);
  const settings = {
    ...(differs(spec, DEFAULT_SWARM_SPEC) ? { spec } : {}),
    ...(dataPathPort === DATA_PATH_PORT ? {} : { dataPathPort }),
    ...(differs(addressPool, DEFAULT_ADDRESS_POOL) ? { addressPool } : {}),
  };
  return Object.keys(settings).length === 0 ? undefined : settings;
}

export const recoveryRequest: RecordCodec<SwarmRecoveryRequest> = record<SwarmRecoveryRequest>(
  "RecoveryRequest",
  {
    fields: {
      listenAddress: field("ListenAddr", text),
      advertiseAddress: field("AdvertiseAddr", text),
      dryRun: field("DryRun", flag),
    },
    isStrict: true,
  },
);

export const joinRequest: RecordCodec<SwarmJoinRequest> = record<SwarmJoinRequest>("JoinRequest", {
  fields: {
    listenAddress: field("ListenAddr", text),
    advertiseAddress: field("AdvertiseAddr", text),
    dataPathAddress: field("DataPathAddr", optional(text)),
    remoteAddresses: field("RemoteAddrs", texts),
    joinToken: field("JoinToken", text),
    availability: field("Availability", availability),
  },
});

interface UnlockRequest {
  readonly unlockKey: string;
}

export const unlockRequest: RecordCodec<UnlockRequest> = record<UnlockRequest>("UnlockRequest", {
  fields: { unlockKey: field("UnlockKey", text) },
});
