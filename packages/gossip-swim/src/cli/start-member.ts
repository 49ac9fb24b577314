import type { AgentArguments } from "./arguments.ts";
import type { CoreEvent, MemberEvent } from "../events.ts";
import type { SerfEvent } from "../serf/core/member.ts";
import { type SerfMember, startSerfMember } from "../serf/member.ts";
import { addressText } from "../address.ts";
import { startSwimMember } from "../node/member.ts";
import { createKeyRing } from "../security/key-ring.ts";
import { encodeTags } from "../serf/core/tags.ts";

/** A member of a memberlist or Serf cluster. */
export interface AgentMember extends Pick<
  SerfMember,
  "driver" | "join" | "setTags" | "leave" | "close"
> {
  subscribe(listener: (event: MemberEvent | SerfEvent) => void): () => void;
}

/** Maximum number of warnings about name conflicts. */
const WARNINGS_MAX = 100;

/**
 * Starts a member. Calls `warn` once for each address where another node uses a name that is taken.
 * @throws SocketError, SecurityError, SwimError
 */
export async function startMember(
  given: AgentArguments,
  warn: (message: string) => void,
): Promise<AgentMember> {
  const { isSerf, name, listen, tags, label, profile, plaintext } = given;
  const keyRing = given.key === undefined ? undefined : createKeyRing([given.key]);
  const warned = new Set<string>();
  const onCoreEvent = (event: CoreEvent): void => {
    if (event.type !== "name-conflict") return;
    const message = `the node at ${addressText(event.member.address)} also uses the name '${event.member.name}'; names must be unique`;
    if (warned.has(message) || warned.size >= WARNINGS_MAX) return;
    warned.add(message);
    warn(message);
  };
  const options = { name, listen, label, profile, keyRing, plaintext, onCoreEvent };
  if (isSerf) return await startSerfMember({ ...options, tags });
  // Without Serf, only applications use the tags. They are stored in Serf's format.
  const meta = Object.keys(tags).length === 0 ? undefined : encodeTags(tags);
  const member = await startSwimMember({ ...options, meta });
  const { driver } = member;
  return {
    driver,
    close: () => member.close(),
    join: (seeds, call) => driver.join(seeds, call),
    leave: (call) => driver.leave(call),
    subscribe: (listener) => driver.subscribe(listener),
    setTags: (others) => {
      driver.update({ meta: encodeTags(others) });
    },
  };
}
