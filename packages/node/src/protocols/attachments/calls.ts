import { ControlError, type FullControlApi } from "@waggle/swarm-manager";
import { createServer, type Server } from "@waggle/swarm-state/calls";
import { attachmentSchema, list } from "@waggle/swarm-state/schema";
import * as z from "zod";

/** The request of a method of the control API, without `nodeId`. The control API checks it. */
const requestOf = <M extends `${"create" | "update" | "remove"}Attachment`>() =>
  z.custom<Omit<Parameters<FullControlApi[M]>[0], "nodeId">>();

const attachment = {
  parse: (value: unknown) => (value === null ? null : attachmentSchema.read(value, "attachment")),
};

/** The calls of `attach/1`. */
export const ATTACH_CALLS = {
  list: {
    request: z.object({}),
    answer: { parse: (value: unknown) => list(attachmentSchema, Infinity).read(value, "list") },
  },
  create: { request: requestOf<"createAttachment">(), answer: attachment },
  update: { request: requestOf<"updateAttachment">() },
  remove: { request: requestOf<"removeAttachment">() },
};

/** Runs the calls of a node. They concern only this node's attachments. */
export function attachmentServer(control: FullControlApi, nodeId: string): Server {
  return createServer(
    ATTACH_CALLS,
    {
      list: async () => (await control.getNode(nodeId)).node.attachments ?? [],
      create: (request) => control.createAttachment({ ...request, nodeId }),
      update: (request) => control.updateAttachment({ ...request, nodeId }),
      remove: (request) => control.removeAttachment({ ...request, nodeId }),
    },
    ControlError,
  );
}
