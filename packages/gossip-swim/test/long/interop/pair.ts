import { sees } from "./agents.ts";
import { type OurAgent, startOurs } from "./our-agent.ts";
import { type SerfAgent, startSerf } from "./serf-agent.ts";

/** An agent of each make. */
export interface Pair {
  readonly serf: SerfAgent;
  readonly ours: OurAgent;
}

const serfTags = { env: "prod" };
const ourTags = { role: "web", zone: "é" };

/** Two agents that see each other alive with their tags; the one that joins may be either. */
export async function startPair(key: string | undefined, joiner: "ours" | "serf"): Promise<Pair> {
  const { serf, ours } = await startBoth(key, joiner);
  await sees(serf, ours, { status: "alive", tags: ourTags });
  await sees(ours, serf, { status: "alive", tags: serfTags });
  return { serf, ours };
}

async function startBoth(key: string | undefined, joiner: "ours" | "serf"): Promise<Pair> {
  const serfOptions = { name: "s", at: "127.0.0.11", tags: serfTags, key };
  const ourOptions = { name: "w", at: "127.0.0.12", tags: ourTags, key };
  if (joiner === "ours") {
    const serf = await startSerf(serfOptions);
    return { serf, ours: await startOurs({ ...ourOptions, join: serf }, "--serf") };
  }
  const ours = await startOurs(ourOptions, "--serf");
  return { serf: await startSerf({ ...serfOptions, join: ours }), ours };
}
