// What the checks keep outside of the clone, so that a fresh clone finds it too. `.ci/install`
// names the same folders.
import { homedir } from "node:os";
import { join } from "node:path";

const userCache = process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache");
const checks = process.env["WAGGLE_CHECKS_DIR"] ?? join(userCache, "waggle-checks");

/** The results of turbo's tasks. Only runs in a snapshot write here: see run-cache.ts. */
export const RESULTS_FOLDER: string = join(checks, "results");
/** The programs from conda-forge. */
export const CONDA_FOLDER: string = join(checks, "conda", "bin");
/** A Docker Engine as new servers have it, with containerd, runc and buildx. */
export const NEW_ENGINE_FOLDER: string = join(checks, "engine");
/**
 * A second major version of PostgreSQL. It is not in the `PATH`, where its programs would hide
 * those of Debian.
 */
export const POSTGRES_18_FOLDER: string = join(checks, "postgres-18");
