import { isDeepStrictEqual } from "node:util";
import { type ClusterSpec, defaultClusterSpec } from "@waggle/swarm-state";
import { DEFAULT_ADDRESS_POOL } from "@waggle/swarm-state/internal";
import { unimplemented } from "../errors.ts";
import type { Codec, Reader } from "../json/codec.ts";
import { field, record } from "../json/record.ts";
import {
  count,
  flag,
  nullable,
  invalid,
  zeroAsAbsent,
  text,
  texts,
  enumeration,
  wrapped,
} from "../json/values.ts";
import type { SwarmInitRequest, SwarmJoinRequest, SwarmRecoveryRequest } from "../ports.ts";
import { DATA_PATH_PORT } from "./cluster.ts";
import { AVAILABILITIES } from "./node.ts";
import { readCustomRoot, readSwarmSpec, writeSwarmSpec } from "./swarm-spec.ts";

const DEFAULT_SWARM_SPEC = defaultClusterSpec();

/**
 * The settings of a new swarm. The docker command sends 0 trailing entries if the user sets none.
 */
const newSwarmSpec: Codec<ClusterSpec> = {
  read: (json) => {
    const spec = readSwarmSpec(json, DEFAULT_SWARM_SPEC);
    if (readCustomRoot(json) !== undefined) {
      throw unimplemented(
        "a new swarm creates its own root. Replace it afterwards with `docker swarm ca --rotate --ca-cert FILE --ca-key FILE`",
      );
    }
    const { raftTrailingEntries } = DEFAULT_SWARM_SPEC;
    return { ...spec, raftTrailingEntries: spec.raftTrailingEntries || raftTrailingEntries };
  },
  write: writeSwarmSpec,
};

const addresses = {
  listenAddress: field("ListenAddr", text),
  advertiseAddress: field("AdvertiseAddr", text),
};

const membership = {
  ...addresses,
  dataPathAddress: field("DataPathAddr", zeroAsAbsent(text)),
  availability: field(
    "Availability",
    enumeration(invalid("Availability"), AVAILABILITIES, "active"),
  ),
};

const initFields = record("InitRequest", {
  fields: {
    ...membership,
    forceNewCluster: field("ForceNewCluster", flag),
    settings: field("Spec", newSwarmSpec),
    autolock: field("AutoLockManagers", flag),
    encryptNetworks: field("EncryptNetworks", nullable(flag)),
    subnets: field("DefaultAddrPool", texts),
    networkBits: field("SubnetSize", count),
    port: field("DataPathPort", count),
  },
});

/**
 * Parses the request of `docker swarm init`. Its `newCluster` contains only settings that differ
 * from the defaults.
 */
export const initRequest: Reader<SwarmInitRequest> = {
  read: (json, path) => {
    const { settings, autolock, encryptNetworks, ...fields } = initFields.read(json, path);
    const { subnets, networkBits, port, ...rest } = fields;
    const spec = {
      ...settings,
      ...(autolock && { autolock }),
      ...(encryptNetworks !== undefined && { encryptNetworks }),
    };
    const addressPool = {
      subnets: subnets.length === 0 ? DEFAULT_ADDRESS_POOL.subnets : subnets,
      networkBits: networkBits || DEFAULT_ADDRESS_POOL.networkBits,
    };
    const newCluster = {
      ...(!isDeepStrictEqual(spec, DEFAULT_SWARM_SPEC) && { spec }),
      ...(port !== 0 && port !== DATA_PATH_PORT && { dataPathPort: port }),
      ...(!isDeepStrictEqual(addressPool, DEFAULT_ADDRESS_POOL) && { addressPool }),
    };
    return Object.keys(newCluster).length === 0 ? rest : { ...rest, newCluster };
  },
};

export const recoveryRequest: Reader<SwarmRecoveryRequest> = record("RecoveryRequest", {
  fields: { ...addresses, dryRun: field("DryRun", flag) },
  isStrict: true,
});

export const joinRequest: Reader<SwarmJoinRequest> = record("JoinRequest", {
  fields: {
    ...membership,
    remoteAddresses: field("RemoteAddrs", texts),
    joinToken: field("JoinToken", text),
  },
});

export const unlockRequest: Reader<string> = wrapped("UnlockRequest", field("UnlockKey", text));
