/**
 * Time after which a node that announces another address than the stored one is tried at the stored address too.
 */
export const MOVED_DIAL_DELAY_MS = 250;

/** Unanswered calls on one connection. More are refused as `unavailable`. */
export const RPC_CALLS_IN_FLIGHT_MAX = 1_024;
/** Default timeout of a call to another manager. */
export const RPC_CALL_TIMEOUT_MS = 10_000;
/** Bytes of one request or response. Larger ones are refused. The transport's frame limit is higher. */
export const RPC_MESSAGE_BYTES_MAX = 4 * 1024 * 1024;
/** Nodes of the state at which a manager looks for the gossip network if it reaches no other manager. */
export const GOSSIP_SEEDS_MAX = 16;
/** Time to connect to another node, including the handshake. */
export const DIAL_TIMEOUT_MS = 3_000;
/** Time for a complete join, as in Docker. */
export const JOIN_TIMEOUT_MS = 20_000;
/**
 * Time for the other managers to remove one that leaves. After it the node leaves anyway, and they still count it as a
 * manager.
 */
export const STEP_DOWN_TIMEOUT_MS = 5_000;
/** Nodes that join through one manager at the same time. Then the oldest one without a valid token is closed, or else the new one. */
export const JOIN_CONVERSATIONS_MAX = 128;
/** Bytes of one message of the join protocol. */
export const JOIN_MESSAGE_BYTES_MAX = 1024 * 1024;
/** Bytes of the identity file, enough for a thousand managers. A larger file counts as damaged. */
export const IDENTITY_FILE_BYTES_MAX = 4 * 1024 * 1024;
/** Log streams that a node serves at the same time: one for each task and reader. More are refused. */
export const LOG_STREAMS_MAX = 2_048;
/** Time for the client of a log stream to send its request. After it the connection is closed. */
export const LOG_REQUEST_TIMEOUT_MS = 10_000;
/** Bytes of one frame of a log stream: many lines, or a single long one. Larger ones close the stream. */
export const LOG_FRAME_BYTES_MAX = 2 * 1024 * 1024;
/** Bytes of lines from which a frame is sent without waiting for more lines. */
export const LOG_BATCH_BYTES = 32 * 1024;
/** Frames of a log stream that the reader has not processed yet. After these, the node with the task waits. */
export const LOG_FRAMES_IN_FLIGHT_MAX = 128;
/** Delay before a log that is followed is opened again, after a restart of its node or a lost connection. */
export const LOG_RESUME_DELAY_MS = 500;
/** Bytes of a line for managers that read one line per frame. Longer lines are split for them. */
export const LOG_SINGLE_LINE_BYTES_MAX = 64 * 1024;
/**
 * Connections to earlier leaders that are kept, because calls may wait on them. If there are more, the oldest is closed
 * and its calls fail.
 */
export const PAST_LEADERS_MAX = 8;
/** MTU of networks on a node that listens on loopback, since loopback's own MTU is too large for other interfaces. */
export const LOOPBACK_NETWORK_MTU = 1_450;
/**
 * Time between a task's removal from load balancing and its stop signal, so that connections on their way still arrive.
 */
export const TRAFFIC_DRAIN_MS = 2_000;

/** Time for which a task waits for the changes of this node's networks. Then its status has the reason, and it tries again. */
export const NETWORK_CHANGES_WAIT_MS = 20_000;
/** Ports of other services for which a process gets variables without naming them in its spec. */
export const SERVICE_ADDRESSES_MAX = 100;
/** A process of a stack starts when no new service has appeared in the networks of its node for this time. */
export const STACK_QUIET_MS = 1_000;
/** Longest time for which a process of a stack waits for further services. */
export const STACK_WAIT_MS_MAX = 5_000;
/**
 * Ports for tasks without overlay networks, and for their connections to other services. Each takes two of them. They are
 * below the ports that Linux and macOS give to outgoing connections, and below those that managers choose for services.
 */
export const LOCAL_PORT_MIN = 20_000;
export const LOCAL_PORT_MAX = 29_999;
/** Time for a node that was stopped during its start to stop properly. After it its process is killed. */
export const START_ABORT_TIMEOUT_MS = 5_000;
/** How long a client command waits for a node that is starting. */
export const START_WAIT_TIMEOUT_MS = 20_000;
/**
 * Log indexes that a recovery from a lost quorum leaves out: the lost managers may have used them as versions of objects that
 * this manager has not seen. At a thousand writes a second, enough for a quarter of an hour that it was cut off.
 */
export const RECOVERY_INDEX_GAP = 1_000_000;
/** Time for which a stored log is applied before the event loop gets a turn. */
export const REPLAY_TURN_MS = 10;

/** The same for the entries that a running manager applies. */
export const APPLY_TURN_MS = 5;
/** Earlier Raft ids that a manager remembers, one per recovery from a lost quorum; the oldest is forgotten. */
export const FORMER_RAFT_IDS_MAX = 100;
/** Time in which a leader and a majority of the managers have to answer, or the quorum counts as lost. */
export const QUORUM_WAIT_MS = 5_000;
/** Time for the other managers to say how far their logs go, before a recovery from a lost quorum. */
export const LOG_POSITION_ANSWER_MS = 3_000;
/** Bytes of one frame from a peer that has not proved yet that it is a member. */
export const STRANGER_FRAME_BYTES_MAX = 32 * 1024;
/** Connections that other nodes have opened to this one: the sessions of 20,000 agents, and some others. */
export const INCOMING_CONNECTIONS_MAX = 24_000;
/** Difference between the clocks of a joining node and its manager. Certificates begin one hour in the past. */
export const CLOCK_DIFFERENCE_MS_MAX = 3_000_000;
/** How often a node compares its certificate with the clock. One long timer would be wrong after the clock was set. */
export const CERTIFICATE_CHECK_MS = 10_000;
/** Time before the end of its certificate at which a manager without a leader gets a provisional one. */
export const PROVISIONAL_MARGIN_MS = 300_000;
/** Time per node of the swarm over which workers spread their renewals after a root rotation: 50 a second. */
export const RENEWAL_SPREAD_MS_PER_NODE = 20;
/** First delay after a failed renewal. It doubles with each failure. */
export const RENEWAL_RETRY_MS_MIN = 100;
/** Longest delay after a failed renewal. */
export const RENEWAL_RETRY_MS_MAX = 8_000;
/** Longest delay between renewals of a node whose clock is so wrong that each new certificate is due at once. */
export const WRONG_CLOCK_RENEWAL_MS_MAX = 1_800_000;
/** Delay before a node tries again to complete its promotion, or to change its unlock key. */
export const ROLE_RETRY_MS = 1_000;
/** Delay before a manager whose disk failed tries to start again. */
export const MANAGER_RETRY_MS = 5_000;
/** Bytes of a segment of the Raft log. A manager needs this much free space to start. */
export const LOG_SEGMENT_BYTES = 4 * 1024 * 1024;
/** Bytes of entries after which a manager takes a snapshot. A larger state waits for its own size. */
export const SNAPSHOT_INTERVAL_BYTES = 8 * 1024 * 1024;
/** Bytes of entries that a manager keeps before its snapshot, for managers that are slightly behind. */
export const LOG_TRAILING_BYTES = 2 * 1024 * 1024;
/** Bytes of entries that are copied at a time when the log of an earlier release is encrypted. */
export const LOG_COPY_BYTES = 4 * 1024 * 1024;
/** Bytes of a segment while the log of an earlier release is copied. Larger ones take longer to prepare. */
export const LOG_COPY_SEGMENT_BYTES = 1024 * 1024;
/** Time per node of the swarm over which workers move their sessions to TLS during the upgrade. */
export const SWITCH_SPREAD_MS_PER_NODE = 4;
/** Delay before a failed write of the identity file is tried again. */
export const IDENTITY_RETRY_MS = 5_000;
/** Suspicions of gossip that a node remembers. The oldest is forgotten. */
export const SUSPICIONS_MAX = 1_000;

/** Time for one manager to answer a call about an attached container. Then the next manager is asked. */
export const ATTACH_CALL_TIMEOUT_MS = 10_000;

/** How long `docker run --network` waits until the network is set up on its node, and how often it looks. */
export const ATTACH_NETWORK_TIMEOUT_MS = 30_000;
export const ATTACH_NETWORK_POLL_MS = 20;

/** How long a node that leaves the swarm waits for the managers to free the addresses of its attached containers. */
export const DETACH_TIMEOUT_MS = 3_000;
/** Networks that a node has left, whose names it still shows in containers and events. The oldest ones are forgotten. */
export const FORMER_NETWORKS_MAX = 1_000;

/** The TCP port on which relays connect to each other. If it is taken, the node uses a free one. */
export const RELAY_PORT = 4789;

/** How often a node without an IPv6 address checks whether it has got one. Published ports then answer there too. */
export const IPV6_ADDRESS_CHECK_MS = 5_000;
/** Suspicions in the answer to `GET /swarm/gossip`. */
export const SUSPICIONS_SHOWN_MAX = 200;
/** Length of one point in the plots of Raft's latencies. */
export const LATENCY_STEP_MS = 30_000;
/** Points of each of these plots: one hour. */
export const LATENCY_POINTS = 120;
/** Changes of leader that a manager remembers. The oldest is forgotten. */
export const LEADER_HISTORY_MAX = 20;
/** Time for another manager to report on its Raft node. After it, it is listed without a report. */
export const RAFT_REPORT_TIMEOUT_MS = 1_500;
/** Time for which a node answers with the same measurement of its load. */
export const LOAD_SAMPLE_MS = 1_000;
/** Time for which a manager uses the loads of all nodes before it asks them again. */
export const LOAD_CACHE_MS = 2_000;
/** The same per node, if that is longer: a manager asks at most 250 nodes a second on average. */
export const LOAD_CACHE_MS_PER_NODE = 4;
/** Nodes that are asked for their load at the same moment. */
export const LOAD_QUESTIONS_AT_ONCE = 32;
/** Time for the nodes to answer. Later ones are left out. */
export const LOAD_ANSWER_MS = 500;
/** Connections to the port for metrics. More are closed. */
export const METRICS_CONNECTIONS_MAX = 32;
/** Time for a client of that port to send its request. */
export const METRICS_REQUEST_TIMEOUT_MS = 5_000;
/** Time after which a connection to that port is closed if its client reads nothing. */
export const METRICS_IDLE_TIMEOUT_MS = 30_000;
/** Time for which metrics are written without a turn for other work of the event loop. */
export const METRICS_TURN_MS = 5;
/** Time for the disk and for the relay to report their numbers. After it, a scrape has no values for them. */
export const METRICS_ANSWER_MS = 2_000;

/** Started, stopped and pending tasks in the table of `plan`, each. `--format json` has more. */
export const PLAN_ROWS_MAX = 50;

/** Bytes of the machine's routing table that a node reads for its description: about 500 routes. */
export const ROUTE_TABLE_BYTES_MAX = 65_536;

/** Commands of `docker exec` and copies of `docker cp` that one node serves at the same time. More are refused. */
export const ACCESS_REQUESTS_MAX = 256;
/** Bytes of data in one frame of such a request. */
export const ACCESS_FRAME_BYTES = 64 * 1024;
/** Such frames that the receiver has not used yet. After these, the sender waits. */
export const ACCESS_FRAMES_IN_FLIGHT = 16;
/** Other messages of such a request that were not read yet. More close its connection. */
export const ACCESS_MESSAGES_MAX = 256;
/** Time for a manager to send such a request, and to close the connection after the answer. */
export const ACCESS_TIMEOUT_MS = 30_000;

/** One encrypted part of a backup. A part has one chunk of a snapshot. */
export const BACKUP_FRAME_BYTES_MAX = 16_777_216;

/** Time that `doctor` waits for the answer of a node, a manager or a Docker Engine. */
export const DOCTOR_ANSWER_MS = 5_000;

/** Managers that `doctor` connects to. */
export const DOCTOR_MANAGERS_MAX = 15;

/** Difference from a manager's clock from which `doctor` warns. */
export const DOCTOR_CLOCK_WARNING_MS = 1_000;

/** Syncs with which `doctor` measures the disk. */
export const DOCTOR_SYNCS_MAX = 50;

/** Time after which `doctor` stops measuring the disk. */
export const DOCTOR_SYNCS_MS_MAX = 2_000;

/** Median time of a sync from which `doctor` warns on a manager. */
export const DOCTOR_SYNC_WARNING_MS = 25;

/** Median time of a sync that `doctor` reports as a fault on a manager. */
export const DOCTOR_SYNC_FAULT_MS = 500;

/** Free disk space below which `doctor` warns. */
export const DOCTOR_DISK_WARNING_BYTES = 1_000_000_000;

/** Free disk space that `doctor` reports as a fault: four segments of the Raft log. */
export const DOCTOR_DISK_FAULT_BYTES = 67_108_864;

/** Time to resolve a name from which `doctor` warns. */
export const DOCTOR_LOOKUP_WARNING_MS = 1_000;

/** MTU below which `doctor` warns: a gossip packet of 1,400 bytes with the headers of UDP and IPv4. */
export const DOCTOR_MTU_MIN = 1_428;

/** Remaining validity of the root certificate from which `doctor` warns: 30 days. */
export const DOCTOR_ROOT_WARNING_MS = 2_592_000_000;

/** Time for which `doctor network` waits for a TCP connection or a DNS response. */
export const DOCTOR_PROBE_TIMEOUT_MS = 3_000;

/** Time for a program that such a probe runs. */
export const DOCTOR_PROGRAM_TIMEOUT_MS = 20_000;

/** Overlay networks of a node whose tunnels `doctor network` probes. */
export const DOCTOR_NETWORKS_MAX = 16;

/** Datagrams that it sends from one node to another at a time. */
export const DOCTOR_PROBES_MAX = 64;

/** Firewall chains of a node for which it prints commands. */
export const DOCTOR_CHAINS_MAX = 8;

/** Pairs of nodes that it checks at the same time. */
export const DOCTOR_PATHS_AT_ONCE = 4;

/** Durations in options of `swarm-node service` must be shorter: about 11 days. Others are refused. */
export const OPTION_SECONDS_MAX = 1_000_000;

/** Longest time for which a client command waits for a node that has not yet locked its data directory. */
export const START_GRACE_MS_MAX = 2_000;

/** Bytes of a frame that a client command reads: more than the longest line of a log. A larger one ends the command. */
export const CLIENT_FRAME_BYTES_MAX = 2 * 1024 * 1024;

/** Redirects to the leader that a joining node follows. After more, the join through this manager fails. */
export const JOIN_REDIRECTS_MAX = 5;

/** Longest path of a Unix socket on Linux. With a longer one, the node does not start. */
export const SOCKET_PATH_BYTES_MAX = 107;

/** Interval at which a node with `--take-docker-socket` checks whether the Engine has created that socket again. */
export const DOCKER_SOCKET_CHECK_MS = 1_000;

/** How often a node without a Docker Engine looks for one. */
export const ENGINE_SEARCH_INTERVAL_MS = 2_000;

/** Time for a socket to answer whether it belongs to a Docker Engine. */
export const ENGINE_PROBE_MS = 2_000;
