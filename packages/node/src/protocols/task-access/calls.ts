import type { ExecCommand, PathStat } from "@waggle/swarm-state";
import * as z from "zod";
import type { ResponseFormat, RequestOf, StreamTable } from "../../peer/streams/table.ts";
import { terminalSize } from "./terminal.ts";

export const taskId: z.ZodString = z.string().regex(/^[0-9a-z]{25}$/);
const path = z.string();
const position = z.object({ inputBytes: z.number().int(), outputBytes: z.number().int() });

const command: z.ZodType<ExecCommand> = z.object({
  argv: z.array(z.string()).min(1),
  env: z.array(z.string()),
  user: z.string(),
  dir: z.string(),
  tty: z.boolean(),
  size: terminalSize.optional(),
  stdin: z.boolean(),
  stdout: z.boolean(),
  stderr: z.boolean(),
  privileged: z.boolean(),
});

const stat: z.ZodType<PathStat> = z.object({
  name: z.string(),
  size: z.number(),
  mode: z.number(),
  modifiedAtMs: z.number(),
  linkTarget: z.string(),
});

/**
 * The calls of `task-access/1`. Managers send `attach` over `one-off/1`. `terminal.ts` describes
 * the conversations.
 */
export const ACCESS_CALLS = {
  exec: {
    request: z.object({ taskId, command }),
    receives: "conversation",
    answer: z.object({ exitCode: z.number().int() }),
  },
  attach: {
    request: z.object({ taskId, position: position.optional() }),
    receives: "conversation",
  },
  stat: { request: z.object({ taskId, path }), answer: z.object({ stat }) },
  read: { request: z.object({ taskId, path }), receives: "bytes" },
  write: {
    request: z.object({ taskId, path, copyOwner: z.boolean(), keepTypes: z.boolean() }),
    sends: "bytes",
  },
} as const satisfies StreamTable;

export type AccessRequest = RequestOf<typeof ACCESS_CALLS>;

const failure = z.object({
  type: z.literal("failed"),
  // A later release may have more codes.
  code: z
    .enum([
      "not-running",
      "not-found",
      "invalid-argument",
      "unimplemented",
      "unavailable",
      "failed",
    ])
    .catch("failed"),
  message: z.string(),
  reason: z.string().optional(),
});

const otherMessage = z.object({ type: z.enum(["started", "done"]) }).transform(() => undefined);

/** The `type` of the last message is `done` or `failed`. */
export const ACCESS_RESPONSE_FORMAT: ResponseFormat = {
  encodeAnswer: (answer) => ({ type: "done", ...answer }),
  encodeError: (error) => ({ type: "failed", ...error }),
  errorSchema: z.union([failure, otherMessage]),
};
