// Pauses a container, prints a line, and waits to be killed. Arguments: the Engine's socket, a
// folder, the container, the limit.
import { pauseContainers } from "../../src/docker/copies/pause.ts";
import { pauseParts } from "./pauses.ts";

const [socketPath = "", directory = "", id = "", maxMs] = process.argv.slice(2);
setInterval(() => undefined, 1_000);
await pauseContainers(pauseParts(socketPath, directory), [id], Number(maxMs));
process.stdout.write("frozen\n");
