/** Bytes of all transactions in flight: 64 MiB. Beyond it `update` rejects with `busy`. */
export const IN_FLIGHT_BYTES_MAX = 67_108_864;

/**
 * Events queued for one reader of `watch()`. Beyond it they are replaced by a single `restored`
 * event.
 */
export const WATCH_EVENTS_MAX = 1_024;

/**
 * Bytes of one session message: 4 MiB, enough for the assignments of a node with more than a
 * thousand tasks.
 */
export const SESSION_MESSAGE_BYTES_MAX = 4_194_304;

/** Tasks, statuses or dependencies in one session message. */
export const SESSION_ITEMS_MAX = 10_000;

/** Objects and arrays in one session message: far more than ten thousand tasks have. */
export const SESSION_VALUES_MAX = 1_000_000;

/**
 * Bytes of an encoded dependency that is cached, because many nodes get the same one. Networks,
 * their members and services are far smaller; larger secrets and configs are encoded again for each
 * node.
 */
export const KEPT_ENCODING_BYTES_MAX = 16_384;

/** UTF-16 code units of the message of a stack's revision. */
export const REVISION_MESSAGE_MAX = 512;

/** UTF-16 code units of a long string: a message, environment variable, argument or label. */
export const LONG_TEXT_MAX = 131_072;

/** Items of a list, or labels, in one object. */
export const LIST_ITEMS_MAX = 4_096;

/**
 * UTF-16 code units of the base64 text of a secret or config: slightly more than 1 MB of content.
 */
export const DATA_TEXT_MAX = 1_400_000;

/** Nodes that are stored as having confirmed the suspicion of a node. */
export const ACCUSERS_MAX = 5;

/**
 * Open forks of one store. Each one holds its writes, and the old version of each object that
 * changes meanwhile.
 */
export const FORKS_MAX = 4;

/** Subnets and routes of its machine that a node reports. It leaves out further ones. */
export const HOST_ROUTES_MAX = 100;

/** Volumes that a node reports. With more, it counts as a node whose volumes are not all known. */
export const NODE_VOLUMES_MAX = 1_000;
/** Problems that a node reports at once. It leaves out further ones. */
export const NODE_CONDITIONS_MAX = 100;

/**
 * Steps to read and evaluate the templates of a task's spec, or of one secret or config. An action
 * such as `{{.Task.Slot}}` takes about ten. Beyond it the write or the task is refused.
 */
export const TEMPLATE_STEPS_MAX = 25_000;

/**
 * Steps for the template of a host name. It has fewer, because managers evaluate it for all tasks
 * of a network.
 */
export const HOSTNAME_STEPS_MAX = 500;

/** Bytes that a template reads or writes in one step. So it produces at most 6.4 MB. */
export const TEMPLATE_STEP_BYTES = 256;

/**
 * Levels of actions, parentheses and calls of `template` in a template. A running `if`, `with` or
 * `range` counts twice.
 */
export const TEMPLATE_DEPTH_MAX = 200;

/** Variables of a template that are in scope at the same time. */
export const TEMPLATE_VARIABLES_MAX = 200;

/**
 * Runs that a scheduled job keeps, with their tasks. It keeps as many records of skipped times.
 * Older ones are deleted.
 */
export const KEPT_RUNS_MAX = 10;

/**
 * Time spans that a schedule remembers as handled, so that it never repeats a run. An outage or a
 * clock jump starts a new span, and the oldest is forgotten.
 */
export const HANDLED_SPANS_MAX = 16;

/** Files, folders and links in one bundle. */
export const BUNDLE_FILES_MAX = 500_000;

/** Bytes of all layers of one bundle. */
export const BUNDLE_BYTES_MAX: number = 4 * 1024 ** 3;

/**
 * The extended headers of one entry of a tar archive. They hold long names and extended attributes.
 */
export const TAR_HEADER_BYTES_MAX: number = 2 * 1024 * 1024;

/**
 * Longest time for which a route holds requests while its service has no ready task. A longer one
 * is refused.
 */
export const ROUTE_HOLD_MS_MAX = 600_000;

/** Addresses and subnets in the allow list of a route. More are refused. */
export const ROUTE_ALLOW_MAX = 256;

/** Characters of the fixed response headers of a route. More are refused. */
export const ROUTE_HEADER_CHARS_MAX = 8_192;

/**
 * Unresolved problems that were posted to the webhook. Further problems wait until one is resolved.
 */
export const OPEN_ALERTS_MAX = 1_000;

/**
 * Messages queued for a failing webhook. Beyond it, all further changes are combined into one later
 * message.
 */
export const WAITING_MESSAGES_MAX = 20;

/** Retained off-site backups, and also those that wait for their deletion. */
export const OFFSITE_RECORDS_MAX = 1_000;

/** Volumes in one off-site backup. It leaves out further ones, and is partial. */
export const OFFSITE_VOLUMES_MAX = 10_000;

/**
 * Buckets in the digest with which an agent resumes a session, 16 bytes each. A changed item is
 * resent together with the others in its bucket.
 */
export const DIGEST_BUCKETS_MAX = 512;
