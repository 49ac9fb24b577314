import { artifactEndpoints } from "./artifacts.ts";
import { monitoringEndpoints } from "./monitoring.ts";
import { routeEndpoints } from "./routes.ts";
import { stackEndpoints } from "./stacks.ts";
import { swarmEndpoints } from "./swarm.ts";
import { volumeEndpoints } from "./volumes.ts";

export type Endpoints = typeof swarmEndpoints &
  typeof stackEndpoints &
  typeof artifactEndpoints &
  typeof volumeEndpoints &
  typeof routeEndpoints &
  typeof monitoringEndpoints;

/** Every endpoint that Waggle adds to Docker's API. Run `npm run api` after a change. */
export const endpoints: Endpoints = {
  ...swarmEndpoints,
  ...stackEndpoints,
  ...artifactEndpoints,
  ...volumeEndpoints,
  ...routeEndpoints,
  ...monitoringEndpoints,
};
