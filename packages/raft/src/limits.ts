/**
 * Maximum size of a proposal, 4 MiB: an entry must fit into one frame. Larger ones are refused with
 * `invalid-argument`.
 */
export const PROPOSAL_BYTES_MAX = 4_194_304;

/**
 * Default for the number of proposals without a result. Above it, `propose` is refused with
 * `overloaded`.
 */
export const PENDING_PROPOSALS_MAX_DEFAULT = 16_384;

/**
 * Maximum value of `pendingProposalsMax`, 32 768: each proposal may be a separate write, and the
 * store refuses more than twice as many.
 */
export const PENDING_PROPOSALS_MAX_LIMIT = 32_768;

/**
 * Default for the bytes of proposals without a result, 32 MiB. Above it, `propose` is refused with
 * `overloaded`.
 */
export const PENDING_BYTES_MAX_DEFAULT = 33_554_432;

/**
 * Maximum value of `pendingBytesMax` and `inboundBytesMax`, 32 MiB: data that arrives in one
 * event-loop iteration is written as one batch, and a batch that is too large for the store stops
 * the node.
 */
export const WRITE_BATCH_BYTES_MAX_LIMIT = 33_554_432;

/** Reads that wait for their read index. Above it, `read` is refused with `overloaded`. */
export const PENDING_READS_MAX = 65_536;

/**
 * Default for the bytes of committed entries that are not applied, 32 MiB. Above it, a leader
 * refuses proposals (`overloaded`), and a follower drops appends, which the leader sends again.
 */
export const APPLY_QUEUE_BYTES_MAX_DEFAULT = 33_554_432;

/**
 * Default for the number of committed entries that are not applied, 65 536: small entries cost more
 * than their bytes.
 */
export const APPLY_QUEUE_ENTRIES_MAX_DEFAULT = 65_536;

/**
 * Default for received bytes that are not durable, 32 MiB. Above it, connections that carry entries
 * are not read; above twice that, none is.
 */
export const INBOUND_BYTES_MAX_DEFAULT = 33_554_432;

/**
 * Writes to the log that wait for the disk, 1 024. Above it, a follower drops appends, which the
 * leader sends again. The 256 appends that a leader sends ahead fit. Without a limit, each
 * heartbeat would add writes while the disk is full.
 */
export const FOLLOWER_WRITES_MAX = 1_024;

/**
 * Bytes that wait for one peer in one lane, 32 MiB. Above it, messages are dropped, which Raft
 * tolerates.
 */
export const OUTBOUND_BYTES_MAX = 33_554_432;

/** Size from which a frame accepts no further message, 256 KiB. */
export const FRAME_BYTES_TARGET = 262_144;

/** Maximum size of a received frame, 16 MiB. A larger one closes the connection. */
export const FRAME_BYTES_MAX = 16_777_216;

/** Maximum number of messages in one frame. More close the connection. */
export const MESSAGES_PER_FRAME_MAX = 65_536;

/**
 * Default for the maximum size of a snapshot from a peer, 16 GiB. Snapshots are written to disk as
 * they arrive, one at a time, so this is the disk space that a peer can fill. A larger one is
 * refused before its first byte.
 */
export const SNAPSHOT_BYTES_MAX_DEFAULT = 17_179_869_184;

/** Snapshots that are sent concurrently. Others are reported as failed and retried later. */
export const SNAPSHOT_SENDS_MAX = 4;

/**
 * Milliseconds until a refused snapshot is sent again, 5 s. Otherwise a snapshot for which the peer
 * has no space would be sent all the time.
 */
export const SNAPSHOT_REFUSED_RETRY_MS = 5_000;

/** Milliseconds without progress after which either side cancels a snapshot transfer. */
export const SNAPSHOT_STALL_MS = 30_000;

/**
 * Minimum bytes that count as progress within `SNAPSHOT_STALL_MS`, 64 KiB. So a peer cannot keep a
 * transfer open by sending single bytes.
 */
export const SNAPSHOT_PROGRESS_BYTES = 65_536;

/**
 * Milliseconds for which an incomplete snapshot waits for its sender to reconnect, 60 s. Then it is
 * deleted.
 */
export const SNAPSHOT_RESUME_MS = 60_000;

/** Milliseconds between attempts to write to a full disk, 5 s. */
export const DISK_FULL_RETRY_MS = 5_000;

/**
 * Bytes of log that are kept for an alive member that is behind, 64 MiB, so that it finds the
 * entries that follow its snapshot. Beyond that, it gets the next snapshot.
 */
export const LOG_HOLD_BYTES_MAX = 67_108_864;

/**
 * Inbound connections; further ones are closed. Each member has two for messages, and sometimes one
 * for a snapshot.
 */
export const INBOUND_CONNECTIONS_MAX = 512;

/** Inbound connections per member. A further one replaces the oldest. */
export const INBOUND_CONNECTIONS_PER_PEER_MAX = 8;

/** Milliseconds until an inbound connection must identify itself. Then it is closed. */
export const HELLO_TIMEOUT_MS = 5_000;

/** Milliseconds until a dial times out. */
export const DIAL_TIMEOUT_MS = 5_000;

/**
 * Minimum milliseconds between dials to the same peer. Doubles with each failure up to the maximum,
 * with jitter.
 */
export const REDIAL_MS_MIN = 50;
export const REDIAL_MS_MAX = 2_000;

/**
 * Default for how long a write may wait for its sync until the disk counts as stalled and a leader
 * transfers leadership, in milliseconds.
 */
export const DISK_STALL_MS_DEFAULT = 5_000;

/** Default timeout of a read, in milliseconds. */
export const READ_TIMEOUT_MS_DEFAULT = 5_000;

/** How long a membership change waits for an earlier one to finish, in milliseconds. */
export const CHANGE_TIMEOUT_MS = 10_000;

/**
 * How long a learner may make no progress until its promotion fails with `not-caught-up`, in
 * milliseconds.
 */
export const CATCH_UP_STALL_MS = 30_000;

/**
 * Number of rounds in which a learner may be slower than an election timeout until its promotion
 * fails. Raft's thesis uses 10.
 */
export const CATCH_UP_ROUNDS_MAX = 10;

/**
 * How long a removed member continues to vote for members that do not know of the removal, in
 * election timeouts: 4, enough for two attempts to elect a leader.
 */
export const REMOVAL_GRACE_ELECTION_TIMEOUTS = 4;

/**
 * Removed members that the others remember: the latest 1 024. Their IDs are rejected, and they are
 * notified of their removal even if they never learned that they had been added.
 */
export const FORMER_MEMBERS_MAX = 1_024;

/** How long `stop` waits for the tasks of `beforeStop`, in milliseconds. */
export const STOP_TASKS_MS = 500;

/**
 * How long after the call `stop` waits for another member to take over leadership, in milliseconds.
 */
export const STOP_TRANSFER_MS = 1_000;

/** How long `stop` waits for the state machine to finish its current batch, in milliseconds. */
export const STOP_APPLY_MS = 5_000;

/** How long `stop` waits until queued messages are sent, in milliseconds. */
export const STOP_CLOSE_MS = 1_000;

/**
 * How long `stop` waits for the store to close, in milliseconds. A stalled disk may never let it
 * close.
 */
export const STOP_STORE_MS = 5_000;

/**
 * Maximum size of the context of a new member, 64 KiB. A larger one is refused with
 * `invalid-argument`.
 */
export const MEMBER_CONTEXT_BYTES_MAX = 65_536;

/**
 * Default for the bytes of entries after which a snapshot is taken, 64 MiB. If the last snapshot is
 * larger, its size is the threshold.
 */
export const SNAPSHOT_INTERVAL_BYTES_DEFAULT = 67_108_864;

/**
 * Bytes that an entry counts in addition to its data when the log is compared with the last
 * snapshot. It stands for the entry's memory, and the time to apply it again after a restart.
 */
export const SNAPSHOT_ENTRY_BYTES = 256;

/** Default size limit of the trailing entries that stay in the log after compaction, 16 MiB. */
export const TRAILING_BYTES_DEFAULT = 16_777_216;

/**
 * Default for the indexes and terms that a recovery skips, because the lost members may have used
 * them. At a thousand writes a second, enough for 11 days.
 */
export const RECOVERY_GAP_DEFAULT = 1_000_000_000;

/** Milliseconds for which a recovery applies entries before yielding to the event loop. */
export const RECOVERY_SLICE_MS = 10;

/** Default timeout of `waitForLeader` and `submit`, in milliseconds: enough for ten elections. */
export const LEADER_TIMEOUT_MS_DEFAULT = 10_000;

/** Milliseconds until `submit` dials the same leader again after a connection failed. */
export const FORWARD_REDIAL_MS = 250;

/**
 * Applied entries that a member remembers while the leader has not answered a `submit`, to find its
 * entry among them. Above it, that call is rejected with an unknown outcome.
 */
export const UNANSWERED_ENTRIES_MAX = 65_536;

/** Members in an address book. A further one replaces the address that was set longest ago. */
export const ADDRESSES_MAX = 1_024;

/**
 * Milliseconds for which a leader waits for further entries, before it announces a new commit index
 * in an empty append.
 */
export const COMMIT_NOTICE_DELAY_MS = 2;

/** Milliseconds for which proposals or reads wait for the batch before them, at most. */
export const BATCH_DELAY_MS = 2;

/**
 * Default time for which `snapshot` and `backup` wait until the snapshot is stored, in
 * milliseconds.
 */
export const SNAPSHOT_TIMEOUT_MS_DEFAULT = 600_000;

/** Bytes of a backup that share a checksum. Part of the format: a longer block counts as damage. */
export const BACKUP_BLOCK_BYTES_MAX = 1_048_576;

/**
 * Membership changes that a follower passes to the leader at a time, each on its own connection.
 * Further ones wait.
 */
export const FORWARDED_CHANGES_MAX = 3;

/**
 * Milliseconds for which a follower waits for the leader's response to a membership change, which
 * includes a catch-up.
 */
export const FORWARDED_CHANGE_TIMEOUT_MS = 600_000;

/**
 * Entries in one call of `apply`. A restart or a member that catches up has far more, which would
 * block the event loop.
 */
export const APPLY_BATCH_ENTRIES_MAX = 512;

/** Bytes after which no further entry joins a call of `apply`, 256 KiB. */
export const APPLY_BATCH_BYTES = 262_144;

/** Milliseconds for which a node applies entries before yielding to the event loop. */
export const APPLY_SLICE_MS = 10;

/**
 * Milliseconds between refreshes of the status report that a member sends to its peers. It carries
 * each member's high-water mark: the highest position that the member is known to have persisted.
 */
export const REPORT_INTERVAL_MS = 200;

/**
 * Milliseconds between two writes of the members' log high-water marks, 5 s. A member's first mark
 * is written immediately.
 */
export const HIGH_WATER_MARK_SAVE_MS = 5_000;

/**
 * Time without work after which the only member of a group ticks rarely. By then it has hashed its
 * state, and saved its high-water mark.
 */
export const IDLE_AFTER_MS = 6_000;

/** Interval of the ticks of such a member. */
export const IDLE_TICK_MS = 30_000;

/**
 * Election timeouts without a leader after which a member whose peers belong to another group stops
 * with `wrong-store`.
 */
export const WRONG_STORE_ELECTION_TIMEOUTS = 4;

/**
 * Milliseconds until a peer is dialled again, after a node with the wrong store has answered in its
 * place.
 */
export const REFUSED_REDIAL_MS = 500;

/**
 * Interval between state checks. A member records one state hash per interval in which it applied
 * entries, and the leader compares them.
 */
export const STATE_CHECK_MS = 500;

/**
 * Recent hashes that a member keeps and reports. A member that lags by more is compared when it has
 * caught up.
 */
export const STATE_HASHES_MAX = 16;

/** Length of a state hash, and of the name of its scheme. */
export const STATE_HASH_TEXT_MAX = 128;

/**
 * How long the leader waits for further hashes before it reports a difference without a majority.
 */
export const STATE_MAJORITY_WAIT_MS = 3_000;
