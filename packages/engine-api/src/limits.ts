/**
 * Bytes of a request body. Larger ones get status 413. The largest config has 1.3 MiB, a service
 * spec a few KiB.
 */
export const REQUEST_BODY_BYTES_MAX: number = 2 * 1024 * 1024;
/** Characters of an id or name in a path. Longer ones get status 404. */
export const PATH_PARAMETER_LENGTH_MAX = 1_024;
/**
 * Characters of a URL, as in Docker. Longer ones get status 414. Some clients repeat the body in
 * the query.
 */
export const URL_LENGTH_MAX: number = 1024 * 1024;
/** Unknown fields that the warnings of one response name. Others are counted. */
export const IGNORED_FIELDS_MAX = 32;
/** Characters of an unknown field's path in a warning. Longer paths are truncated. */
export const IGNORED_FIELD_CHARS_MAX = 256;
/**
 * Simultaneous connections. Another one replaces the connection that has been without a request for
 * the longest time. If all have requests, it gets status 503.
 */
export const CONNECTIONS_MAX = 1_024;
/**
 * Time for a client to send the headers of a request, from the start of its connection. Then the
 * connection is closed.
 */
export const HEADERS_TIMEOUT_MS = 30_000;
/** How often `HEADERS_TIMEOUT_MS` is checked. */
export const CONNECTIONS_CHECK_INTERVAL_MS = 10_000;
/**
 * Time for a client to send a whole request. Requests that are forwarded to the Docker Engine have
 * no limit.
 */
export const REQUEST_TIMEOUT_MS = 60_000;
/**
 * Objects, lists and single values in a request body. More get status 413. A service with 1,000
 * published ports has 5,000.
 */
export const JSON_VALUES_MAX = 10_000;
/**
 * Bytes of a request to deploy a stack, with all its secrets and configs. It must fit into one call
 * to the leader.
 */
export const STACK_BODY_BYTES_MAX: number = 3 * 1024 * 1024;
/** Values in a request to deploy a stack: enough for 500 services with 200 each. */
export const STACK_JSON_VALUES_MAX = 100_000;
/** Nesting depth of a request body. Deeper ones get status 400. A service spec has eight levels. */
export const JSON_DEPTH_MAX = 64;
/** Time for which a long list is written without serving other requests. */
export const LIST_TURN_MS = 10;
/**
 * How often `service logs --follow` looks for new tasks. It then reads their output from the start.
 */
export const LOG_FOLLOW_INTERVAL_MS = 1_000;
/**
 * Tasks whose output is read at the same time without `--follow`; the others wait. Each may need a
 * connection. The lines of more tasks than this are not completely sorted by time.
 */
export const LOG_READERS_MAX = 512;
/**
 * While following: time for which a line waits for earlier ones of other tasks, whose nodes may be
 * slower.
 */
export const LOG_ORDER_WAIT_MS = 100;
/** Time for which the existing lines of a service wait for a task whose node does not respond. */
export const LOG_BACKLOG_WAIT_MS = 5_000;
/**
 * Time for which a followed log waits for a task whose node does not report its line count, after
 * the last report of another task. The task may have no lines.
 */
export const LOG_UNKNOWN_BACKLOG_WAIT_MS = 1_000;
/**
 * Time for which a followed log waits while its tasks are being dialed, unless only the last lines
 * are wanted. The existing lines of later tasks then come out of order.
 */
export const LOG_REPORTS_WAIT_MS = 10_000;
/**
 * Bytes of output that are read ahead for one client, from all tasks together. Each task has at
 * least a frame of the node's protocol.
 */
export const LOG_READ_AHEAD_BYTES: number = 2 * 1024 * 1024;
/** Bytes of output that are collected for one write to the client. */
export const LOG_WRITE_BYTES: number = 64 * 1024;
/**
 * Swarm size up to which every log request queries all nodes for retained logs. In larger swarms,
 * only searches do.
 */
export const LOG_ALL_NODES_MAX = 32;
/** Failed tasks that a log stream lists at its end. Of more, it names only the nodes. */
export const LOG_FAILURES_MAX = 16;
/**
 * Time for the node's Docker Engine to answer requests whose result is combined with the swarm's,
 * e.g. the list of networks. After it only the swarm's part is returned.
 */
export const ENGINE_TIMEOUT_MS = 10_000;
/**
 * Time for the Docker Engine to respond to a ping, since the docker command waits only 2 s. Then
 * its last response is used.
 */
export const ENGINE_PING_TIMEOUT_MS = 1_000;
/** Bytes of an Engine response that is combined with the swarm's. Larger ones are ignored. */
export const ENGINE_ANSWER_BYTES_MAX: number = 16 * 1024 * 1024;

/** Networks in one request to create a container. More are refused. */
export const CONTAINER_NETWORKS_MAX = 64;
/**
 * Events of tasks that a manager keeps, about 10 MB. A client that needs older ones gets a `gap`
 * event.
 */
export const TASK_EVENTS_MAX = 30_000;
/** Events of all types other than tasks that a manager keeps. */
export const OBJECT_EVENTS_MAX = 10_000;
/** With less memory than this, a manager keeps fewer events in proportion. */
export const EVENTS_MEMORY_BYTES = 4_000_000_000;
/** Characters of a task's error in an event. Longer ones are cut. */
export const EVENT_ERROR_LENGTH_MAX = 512;
/** Events that are read for one write to the client. */
export const EVENTS_PER_WRITE = 256;
/**
 * Commands of `docker exec` that one manager remembers. The oldest ones that do not run are
 * forgotten.
 */
export const EXECS_MAX = 1_024;
/**
 * Shortest prefix of a task's id for `docker exec` and `docker cp`. A shorter one could be the name
 * of another object.
 */
export const TASK_PREFIX_CHARS_MIN = 6;

/** Time without new bytes after which the upload of an image or bundle blob is aborted. */
export const UPLOAD_IDLE_MS_MAX = 30_000;
/**
 * Time without new bytes after which the upload of a backup, or a volume import, is aborted. It
 * exceeds the time for which a client waits for an unavailable bucket.
 */
export const RESTORE_IDLE_MS_MAX = 1_800_000;
/**
 * Bytes of an archive for `docker cp` that are read before the response begins. Until then, an
 * error can still be shown.
 */
export const ARCHIVE_HELD_BYTES: number = 1024 * 1024;

/** Largest value of a list's parameter `limit`. A page is read in one event-loop iteration. */
export const PAGE_OBJECTS_MAX = 10_000;
/**
 * Time without new bytes after which the restore of one volume from a backup is aborted. The client
 * reads and checks the rest of the backup before it sends the last bytes.
 */
export const VOLUME_RESTORE_IDLE_MS_MAX = 86_400_000;

/** The start of an export through an Engine that is checked before the response begins. */
export const VOLUME_EXPORT_HELD_BYTES: number = 4 * 1024 * 1024;

/**
 * Tasks with which the log of a stack begins. With more, ended tasks are omitted. If that is not
 * enough, it is refused.
 */
export const STACK_LOG_TASKS_MAX = 2_000;

/** Tasks that one request for CPU and memory measures. */
export const USAGE_TASKS_MAX = 2_000;

/** Nodes that one request for usage or route traffic queries. Each needs a new connection. */
export const USAGE_NODES_MAX = 250;

/**
 * Refusals of one user that a manager records within {@link RECORDED_REFUSALS_MS}. Later ones are
 * not recorded.
 */
export const RECORDED_REFUSALS_MAX = 20;
/** The time for which refusals are counted. */
export const RECORDED_REFUSALS_MS = 60_000;
/**
 * Uploads by users with the role `deploy` that a manager remembers, until their image or bundle is
 * stored.
 */
export const REMEMBERED_UPLOADS_MAX = 10_000;

/** The largest frame of input for a one-off command. */
export const ATTACH_FRAME_BYTES_MAX: number = 64 * 1024;

/**
 * The copy of an image ends if the Docker Engine sends nothing for this long. The Engine packs an
 * image before it sends it.
 */
export const IMAGE_COPY_SILENCE_MS_MAX = 600_000;

/** The longest pause of a volume's tasks that an export can request. */
export const EXPORT_PAUSE_MS_MAX = 300_000;

/** How long the manager tries to delete each part of an export's temporary copy. */
export const EXPORT_CLEANUP_MS_MAX = 600_000;

/** Images and bundles from which one upload can take unchanged pieces. */
export const UPLOAD_BASES_MAX = 16;

/** Connections that a manager forwards to tasks, for all clients. More get status 429. */
export const FORWARDED_CONNECTIONS_MAX = 256;

/** Frames of at most 64 KiB from a client that wait for the task, per forwarded connection. */
export const FORWARD_WINDOW_FRAMES = 16;

/** How long a registry may take to say whether a user has access to an image. */
export const IMAGE_LOOKUP_TIMEOUT_MS = 10_000;

/** The number of images of one request that are looked up at the same time. */
export const IMAGE_LOOKUPS_AT_ONCE_MAX = 16;

/** A longer line of a masked log is cut off. This bounds the search for secret values. */
export const MASKED_LINE_BYTES_MAX = 8_192;
