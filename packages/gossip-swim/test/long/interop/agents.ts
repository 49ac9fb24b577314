import { randomBytes } from "node:crypto";
import { expect } from "vitest";

/** What an agent holds of a member. */
export interface View {
  readonly status: string;
  readonly tags: Readonly<Record<string, string>>;
}

/** An agent of either make, as its operator has it. */
export interface Agent {
  readonly name: string;
  /** `HOST:PORT` */
  readonly address: string;
  view(member: string): Promise<View | undefined>;
  setTags(tags: View["tags"]): Promise<void>;
  /** `kill -9` */
  kill(): Promise<unknown>;
  /** Ctrl-C; resolves with the exit status. */
  interrupt(): Promise<number | null>;
}

export interface AgentOptions {
  readonly name: string;
  /** On the loopback; a port of the system's choice unless one is given. */
  readonly at: string;
  readonly join?: Agent | undefined;
  readonly tags?: View["tags"] | undefined;
  /** In base64. */
  readonly key?: string | undefined;
}

export const newKey = (): string => randomBytes(32).toString("base64");

/** Waits until an agent sees a member so; patient, because the machine may be busy. */
export async function sees(agent: Agent, member: Agent, expected: Partial<View>): Promise<void> {
  await expect
    .poll(() => agent.view(member.name), {
      interval: 100,
      timeout: 30_000,
      message: `${agent.name} looks at ${member.name}`,
    })
    .toMatchObject(expected);
}
