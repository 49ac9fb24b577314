/**
 * The newest tested version of the Engine's API: 1.51, of Docker 28.3. Newer Engines support it
 * too.
 */
export const API_MINOR_MAX = 51;

/** The oldest API version with everything that tasks need: 1.41, of Docker 20.10. */
export const API_MINOR_MIN = 41;

/**
 * Simultaneous short calls to the Engine; the others wait. More would hardly start containers
 * faster.
 */
export const CONCURRENT_CALLS_MAX = 16;

/** Containers that start at the same time, for each core. */
export const CONCURRENT_STARTS_PER_CORE = 2;

/** After this time, a start no longer delays others. */
export const SLOW_START_MS = 2_000;

/**
 * Time limit of a short call. This includes creating a container, which may copy an image's data
 * into a volume.
 */
export const CALL_TIMEOUT_MS = 120_000;

/** Largest buffered response: a list of ten thousand containers. */
export const RESPONSE_BYTES_MAX: number = 64 * 1024 * 1024;

/** Longest line in a stream of JSON: an event with all labels of a container. */
export const JSON_LINE_BYTES_MAX: number = 4 * 1024 * 1024;

/** First and longest delay before connecting to the Engine again. It doubles each time. */
export const RECONNECT_MS_MIN = 100;
export const RECONNECT_MS_MAX = 5_000;

/**
 * How long the start of an agent waits for the Engine. If the Engine responds later, the agent
 * reports that then.
 */
export const FIRST_CONTACT_MS = 3_000;

/**
 * An Engine that responds to no call for this long is frozen. Its calls fail until it responds to a
 * ping.
 */
export const ENGINE_SILENCE_MS = 10_000;

/**
 * Interval at which all containers are listed and compared with their tasks, in case an event was
 * lost.
 */
export const LIST_INTERVAL_MS = 30_000;

/**
 * Maximum size of a log line's attributes, as the Engine writes them. Larger attributes are omitted
 * from the line.
 */
export const LOG_ATTRIBUTES_BYTES_MAX: number = 64 * 1024;

/**
 * Delay after a failed inspection of a container. While the Engine is unreachable, its process is
 * checked at this interval.
 */
export const INSPECT_RETRY_MS = 1_000;

/** A pull is cancelled if it makes no progress for this long. */
export const PULL_SILENCE_MS = 300_000;

/**
 * Bytes of existing log lines that are buffered while they are counted. A larger backlog is read
 * twice.
 */
export const BACKLOG_BYTES_MAX: number = 1024 * 1024;

/** Approximate memory of a line besides its text. */
export const LINE_OVERHEAD_BYTES = 200;

/**
 * Lines that a container can write between the request for its existing lines and the one for new
 * lines, which follows immediately. If it writes more, the oldest are skipped.
 */
export const RESUMED_LINES_MAX = 10_000;

/**
 * Bytes of a frame in the Engine's logs. Its size depends on the log driver. A larger one ends the
 * log with an error.
 */
export const LOG_FRAME_BYTES_MAX: number = 4 * 1024 * 1024;

/**
 * Interval at which a task checks the proxy process that serves its Docker socket, and the process
 * checks whether a task still needs it.
 */
export const SOCKET_PROXY_CHECK_MS = 2_000;

/**
 * Size of one log file of a Compose service's container, unless the service or the Engine has
 * chosen one.
 */
export const LOG_FILE_MEGABYTES_MAX = 10;

/** Log files per container. The Engine deletes the oldest. */
export const LOG_FILES_MAX = 3;

/** Log files of one container that a search opens. It reads a log with more through the Engine. */
export const OPEN_LOG_FILES_MAX = 100;

/**
 * Time for which a node keeps an unused image of a deployment: one of the managers' store, of a
 * registry, or a build.
 */
export const STORED_IMAGE_KEEP_MS: number = 24 * 3_600_000;

/** The start of an archive for a volume that must contain the header of its first entry. */
export const VOLUME_HEAD_BYTES: number = 16 * 1024;

/**
 * While a volume is verified, a checksum is reported after each such part, as a progress message.
 */
export const VOLUME_CHECKSUM_STEP_BYTES: number = 512 * 1024;

/** Characters that are kept of the errors of tar. */
export const VOLUME_TAR_OUTPUT_MAX = 500;

/**
 * A complete copy that no move has taken or discarded is deleted after this time, with the next use
 * of volumes.
 */
export const VOLUME_STAGE_KEPT_MS: number = 24 * 60 * 60 * 1000;

/**
 * Interval at which the main processes of containers with traffic are checked, where the kernel
 * does not signal their end.
 */
export const EXIT_POLL_MS = 25;

/** The poll interval grows by `EXIT_POLL_MS` for each batch of this many processes. */
export const EXIT_POLL_PROCESSES = 100;

/** Timeout for measuring a volume or path. */
export const MEASURE_MS_MAX = 300_000;

/**
 * Maximum age of the cached scan that supplies a volume's modification time when a new scan is
 * slow.
 */
export const CHANGE_TIME_AGE_MS_MAX = 120_000;

/** Volumes and paths whose last size is cached. */
export const MEASURED_PLACES_MAX = 1_000;

/** How long a pause waits for a command that is starting in one of its containers. */
export const PAUSE_DELAY_MS_MAX = 10_000;

/**
 * Pauses that are remembered for each container. Health checks that failed in them do not count.
 */
export const PAUSES_KEPT_MAX = 100;
