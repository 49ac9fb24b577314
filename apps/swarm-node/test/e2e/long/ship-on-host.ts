// Builds a folder with the Engine in DOCKER_HOST, and prints the name of the image. Arguments: a
// node's socket, the folder.
import { createClient } from "@waggle/client";
import { createDeployment } from "../../../../../packages/deploy/src/deployment.ts";
import { shipSources } from "../../../../../packages/deploy/src/ship.ts";

const [socketPath = "", context = ""] = process.argv.slice(2);
const client = createClient({ socketPath });
const source = { kind: "build", name: "large", build: { context } } as const;
const references = await shipSources([source], createDeployment(client, "shop", {}));
process.stdout.write(references.get(source) ?? "");
client.close();
