import { join } from "node:path";
import { type Relay } from "@waggle/relay";
import { parseAddress } from "@waggle/transport";
import type { NodeProgram } from "../../base/context.ts";
import { messageOf } from "../../base/errors.ts";
import type { IdentityStore } from "../../base/identity/identity-store.ts";
import type { Identity } from "../../base/identity/identity.ts";
import type { Platform } from "../../base/platform.ts";
import { RELAY_PORT } from "../limits.ts";
import type { Logger } from "../../base/logger.ts";

export interface OpenRelayOptions {
  readonly dataDirectory: string;
  readonly program: NodeProgram;
  readonly platform: Platform;
  readonly identity: IdentityStore;
  /** Whether the relay ends with this process, also if that is killed. */
  readonly endsWithNode?: boolean;
  readonly logger: Logger;
}

/** Takes control of this node's relay, and keeps it supplied with the node's certificate. */
export async function openRelay(options: OpenRelayOptions): Promise<Relay> {
  const { dataDirectory, identity, logger } = options;
  const relay = await options.platform.hostNetwork.openRelay({
    directory: join(dataDirectory, "relay"),
    peerAddress: { host: parseAddress(identity.current.listenAddress).host, port: RELAY_PORT },
    endsWithController: options.endsWithNode,
    version: options.program.version,
    partial: true,
    command: options.program.relay,
    logger,
  });
  const passCredentials = ({ credentials, trust }: Identity): void => {
    if (credentials === undefined || trust === undefined) return;
    relay
      .setCredentials({ certificate: credentials.chain, key: credentials.key, roots: [trust.root] })
      .catch((error: unknown) => {
        logger.debug("the relay does not have the certificate yet", { error: messageOf(error) });
      });
  };
  passCredentials(identity.current);
  identity.subscribe((now, before) => {
    if (now.credentials !== before.credentials || now.trust?.root !== before.trust?.root)
      passCredentials(now);
  });
  return relay;
}
