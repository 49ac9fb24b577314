import type { Shipment } from "../artifacts/shipment.ts";
import { askProgram } from "./docker-program.ts";
import { type Engine, engineAt, findLocalEngine, platformsOfNodes } from "./engines.ts";

/** Where images can come from, and where they must run. Each answer is found once, when it is first needed. */
export class Builders {
  readonly #shipment: Shipment;
  #local: Promise<Engine | undefined> | undefined;
  #manager: Promise<Engine | undefined> | undefined;
  #buildx: Promise<string | undefined> | undefined;
  #platforms: Promise<readonly string[]> | undefined;

  constructor(shipment: Shipment) {
    this.#shipment = shipment;
  }

  local(): Promise<Engine | undefined> {
    return (this.#local ??= findLocalEngine(this.#shipment.env));
  }

  manager(): Promise<Engine | undefined> {
    return (this.#manager ??= engineAt(this.#shipment.client));
  }

  async hasBuildx(): Promise<boolean> {
    const { env } = this.#shipment;
    if (env["DOCKER_BUILDKIT"] === "0") return false;
    return (
      (await (this.#buildx ??= askProgram(["docker", "buildx", "version"], env))) !== undefined
    );
  }

  /** Those of the nodes, the most frequent first. */
  platforms(): Promise<readonly string[]> {
    return (this.#platforms ??= platformsOfNodes(this.#shipment.client));
  }

  async close(): Promise<void> {
    (await this.#local)?.api.close();
  }
}
