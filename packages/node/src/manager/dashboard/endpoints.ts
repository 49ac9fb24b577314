/**
 * The endpoints that a manager serves only to the dashboard page. Any release may change them.
 * This file also runs in a browser.
 * @packageDocumentation
 */
import type { Json } from "@waggle/client/internal/endpoints";
import type { History, Proof, RevisionDetails, Risks, Storage } from "./protocol.ts";

/** Declared here instead of in the client's table, because their types depend on the manager's. */
export const pageEndpoints = {
  getProof: {
    method: "GET",
    path: "/proof",
    summary: "Proves that the server knows the token, before the page sends it.",
    query: { nonce: "A random challenge." },
    response: "json" as Json<Proof>,
  },
  streamState: {
    method: "GET",
    path: "/live",
    summary: "Streams the swarm state and its changes.",
    response: "stream",
  },
  getTaskHistory: {
    method: "GET",
    path: "/history/:id",
    summary: "Returns a service's finished tasks and task spec versions.",
    response: "json" as Json<History>,
  },
  listRevisions: {
    method: "GET",
    path: "/revisions/:id",
    summary: "Lists a stack's revisions and their changes.",
    response: "json" as Json<RevisionDetails[]>,
  },
  getStorage: {
    method: "GET",
    path: "/storage/:id",
    summary: "Returns the volumes, secrets and configs of the stack that a service belongs to.",
    response: "json" as Json<Storage>,
  },
  getRisks: {
    method: "GET",
    path: "/risks",
    summary: "Returns each node's data with its copies, the last backup, and the open alerts.",
    response: "json" as Json<Risks>,
  },
  startTerminal: {
    method: "POST",
    path: "/terminal/:id",
    summary: "Starts an exec instance and streams its output.",
    response: "stream",
  },
  writeTerminal: {
    method: "POST",
    path: "/terminal/:id/input",
    summary: "Sends input to a running exec instance.",
    body: "stream",
    response: "json" as Json<object>,
  },
} as const;
