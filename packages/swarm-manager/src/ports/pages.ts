import type { Node } from "@waggle/swarm-state";
import type { PageResult, RouteCheck } from "@waggle/swarm-state/internal";

/** A request for the first page of a route, to one task. */
export interface PageRequest {
  readonly node: Node;
  readonly taskId: string;
  readonly page: RouteCheck;
}

/** Never rejects. The result is `unknown` once `signal` is aborted. */
export type RequestPage = (request: PageRequest, signal: AbortSignal) => Promise<PageResult>;
