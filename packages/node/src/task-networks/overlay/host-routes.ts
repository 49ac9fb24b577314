import { messageOf } from "../../base/errors.ts";
import type { Logger } from "../../base/logger.ts";
import type { HostNetworkPort } from "../../base/platform.ts";

type HostRoutes = ReturnType<HostNetworkPort["routes"]>;

/** The routes that the node reports. While they cannot be read, it reports the last known ones. */
export class KnownHostRoutes {
  #routes: HostRoutes = {};
  #isFailing = false;

  read(host: Pick<HostNetworkPort, "routes">, logger: Logger): HostRoutes {
    try {
      this.#routes = host.routes();
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing) {
        logger.warn("cannot read the routes of the host", { error: messageOf(error) });
      }
      this.#isFailing = true;
    }
    return this.#routes;
  }
}
