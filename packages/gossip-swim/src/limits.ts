/**
 * Bytes of a member's name in UTF-8. Failure mode: refused at construction; a packet with a longer
 * name is malformed.
 */
export const nameBytesMax = 128;

/**
 * Bytes of a member's meta that are sent with every announcement, as in memberlist. Larger meta is
 * fetched over a stream.
 */
export const metaAnnouncedBytesMax = 512;

/**
 * Bytes of a member's meta. Failure mode: `update` throws `invalid-argument`; larger meta of a peer
 * is not fetched.
 */
export const metaBytesMax: number = 1024 * 1024;

/** Bytes of the protocol versions of a member. */
export const versionsBytes = 6;

/**
 * Bytes of an outgoing packet: below the usual path MTU, which avoids fragmentation. Failure mode:
 * a larger `packetBytesMax` is refused at construction.
 */
export const packetBytesMax = 1400;

/** Minimum for `packetBytesMax`: an announcement with all fields at their maximum, and a ping. */
export const packetBytesMin = 1080;

/** Bytes of an incoming packet: the maximum of UDP. Failure mode: dropped, counted as malformed. */
export const packetBytesReceivedMax = 65_535;

/** Messages in one packet. Failure mode: dropped, counted as malformed. */
export const packetMessagesMax = 512;

/**
 * Parts of a compound message, whose count is one byte. Failure mode: an assertion fails, because
 * only a bug exceeds it.
 */
export const packetPartsMax = 255;

/**
 * Nesting depth of compound and compressed messages in a packet; memberlist uses two levels.
 * Failure mode: deeper parts are dropped and counted.
 */
export const packetNestingMax = 3;

/**
 * Bytes of all decompressed parts of a packet together: the same as for an uncompressed packet.
 * Failure mode: the part that exceeds it is dropped and counted.
 */
export const packetInflatedBytesMax = 65_536;

/**
 * Bytes of an application message in a packet. Failure mode: `broadcast` and `sendTo` throw
 * `invalid-argument`.
 */
export const userMessageBytesMax = 1024;

/**
 * Application messages that wait for broadcast. Failure mode: the message that was sent most often
 * is dropped.
 */
export const userMessagesMax = 4096;

/** Suspicions that `explain` remembers. Failure mode: the oldest is forgotten. */
export const suspicionHistoriesMax = 1024;

/**
 * Bytes of an entry in a state exchange without name and meta, and of the message header; rounded
 * up.
 */
export const stateEntryBytes = 100;
export const streamHeaderBytes = 128;

/**
 * Default for the bytes of a state exchange in one direction: memberlist's limit, enough for some
 * 100 000 members. Failure mode: a random part of a larger state is sent; several exchanges still
 * converge.
 */
export const streamBytesMaxDefault: number = 20 * 1024 * 1024;

/** Allowed range of `streamBytesMax`. */
export const streamBytesRange: readonly [number, number] = [4096, 64 * 1024 * 1024];

/**
 * Default for the number of members in any state, including the local one. Failure mode: all dead
 * and left members are forgotten; if that is not enough, new members are ignored.
 */
export const membersMaxDefault = 100_000;

/**
 * Maximum size of a small cluster, which exchanges the full state every interval and never delays
 * an update to share a packet.
 */
export const smallClusterMembersMax = 32;

/**
 * Packets that each member gets in one batch of a distributor. Failure mode: further updates wait
 * for the next batch.
 */
export const batchPacketsMax = 8;

/** Packets of a batch that a distributor sends without a pause: a few milliseconds of work. */
export const batchPacketsPerTurnMax = 128;

/**
 * Maximum incarnation. It is a 32-bit number on the wire; the last value stays free, so that a node
 * can always refute.
 */
export const incarnationMax = 0xffff_fffe;

/**
 * Probes in flight. Failure mode: only the periodic probes and the last ping before a death start
 * anyway.
 */
export const probesMax = 64;

/**
 * Probes that this node relays for others. Failure mode: the oldest is forgotten, and its ack is
 * not forwarded.
 */
export const relaysMax = 1024;

/**
 * Addresses from `join` that are remembered for reconnects. Failure mode: the oldest is forgotten.
 */
export const seedsMax = 64;

/**
 * Streams that this node has opened. Failure mode: no further stream is opened; `sendTo` returns
 * false; exchanges, pings and fetches wait for their next round.
 */
export const streamsMax = 64;

/** Members whose large meta is fetched concurrently. Failure mode: the others wait. */
export const metaFetchesMax = 8;

/**
 * State exchanges that a driver serves concurrently. Failure mode: a further connection is dropped.
 */
export const acceptedStreamsMax = 128;

/** Bytes of a topic, key or owner in a table. Failure mode: `put` throws `invalid-argument`. */
export const tableNameBytesMax = 255;

/** Bytes of a value in a table. Failure mode: `put` throws `invalid-argument`. */
export const tableValueBytesMax = 65_536;

/**
 * Entries of all tables together, including deleted ones. Failure mode: new entries of other
 * members are ignored.
 */
export const tableEntriesMax = 100_000;

/**
 * How far the Lamport time of an entry may be ahead of the local one: more writes than a cluster
 * ever makes. Failure mode: ignored; otherwise one corrupt entry could exhaust the numbers for all
 * nodes.
 */
export const tableTimeLeadMax: number = 2 ** 40;

/**
 * Approximate bytes of entries in one exchange between two members. Failure mode: the rest follows
 * in the next exchange.
 */
export const tableSyncBytesMax: number = 4 * 1024 * 1024;

/**
 * Members in one state exchange: memberlist's limit. Failure mode: the exchange fails with
 * `too-large`.
 */
export const stateEntriesMax = 1_048_576;

/**
 * Bytes of the application in a state exchange or stream message: memberlist's limit. Failure mode:
 * the exchange fails with `too-large`.
 */
export const userBytesMax: number = 20 * 1024 * 1024;

/**
 * Bytes of the error text in a peer's response. Failure mode: the response is refused with
 * `too-large`.
 */
export const errorTextBytesMax = 4096;

/**
 * Distinct application errors that are emitted as process warnings when there is no error handler.
 * Further ones are dropped.
 */
export const warningsMax = 100;

/**
 * Bytes from the hook `ackPayload`. More are reported and left out, because an ack that UDP cannot
 * carry makes this node look dead.
 */
export const ackPayloadBytesMax = 65_000;
