/** The worker thread's entry point. A bundled build must ship it beside its other files. */
export const COPY_THREAD_FILE: URL = new URL(
  `copy-thread.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`,
  import.meta.url,
);
