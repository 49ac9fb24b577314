/**
 * Plays many members of the gossip network at one address. Prints a line when the manager knows
 * them.
 *
 * In a swarm at rest, a node receives what it sends. So this is a mirror: it answers each ping and
 * sends one back, and passes each stream back to its dialer, which then compares its state with an
 * equal one.
 *
 *   crowd.ts MANAGER_HOST MANAGER_DIRECTORY MEMBERS
 */
import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";
import {
  type Announcement,
  decodePacket,
  defaultVersions,
  encodeMessage,
  encodeStream,
  ipBytes,
  type PacketMessage,
} from "@waggle/gossip-swim/internal";
import { readIdentity } from "../../../packages/node/src/base/identity/identity-file.ts";
import type { Identity } from "../../../packages/node/src/base/identity/identity.ts";
import { openNodeNetwork } from "../../../packages/node/src/peer/network/node-network.ts";
import { PROTOCOLS } from "../../../packages/node/src/peer/network/protocols.ts";
import { systemPlatform as platform } from "../../../packages/node/src/system/platform.ts";
import type { Connection } from "@waggle/transport";

const NODE_PORT = 2377;
const OWN_PORT = 2378;
const NONE = new Uint8Array();
const [host = "", directory = "", members] = process.argv.slice(2);

const logger = { ...console, debug: () => undefined };
const network = await openNodeNetwork({ platform, logger }, { host, port: OWN_PORT });
network.setIdentity((await readIdentity(platform.disk, directory)) as Identity);
const dial = (to: string): Promise<Connection> =>
  network.dial({ host: to, port: NODE_PORT }, PROTOCOLS.gossip.name);

const place = { ip: ipBytes(host)!, port: OWN_PORT };
const announce = (name: string, incarnation: number): Announcement => ({
  ...place,
  ...{ name, incarnation, meta: NONE, versions: defaultVersions, extensions: 1 },
});

/** The digest of the node's view, from its last ack. */
let payload: Uint8Array = NONE;

network.onDatagram((from, data) => {
  const send = (message: PacketMessage): void => network.sendDatagram(from, encodeMessage(message));
  for (const message of decodePacket(data).messages) {
    if (message.type === "ping") {
      send({ type: "ack", sequence: message.sequence, payload });
      const source = { ...place, name: message.target };
      send({ ...message, target: message.source!.name, source });
    } else if (message.type === "ack") {
      payload = message.payload;
    } else if (message.type === "suspect" || message.type === "dead") {
      // This process was too slow.
      send({ type: "alive", announcement: announce(message.name, message.incarnation + 1) });
    }
  }
});

network.serve(PROTOCOLS.gossip.name, (incoming) => {
  const pass = async (from: Connection, to: Connection): Promise<void> => {
    for await (const frame of from.frames) await to.send(frame);
    await to.close();
  };
  dial(incoming.remote.host)
    .then((back) => Promise.all([pass(incoming, back), pass(back, incoming)]))
    .catch(() => incoming.destroy());
});

const names = Array.from({ length: Number(members) }, () =>
  randomBytes(13).toString("hex").slice(1),
);
const entries = names.map((name) => ({ announcement: announce(name, 1), state: "alive" as const }));
const state = { type: "push-pull", isJoin: true, entries, userState: NONE } as const;
const connection = await dial(host);
await connection.send(encodeStream(state, { compress: false }));
await Readable.from(connection.frames).toArray();
console.log("ready");
