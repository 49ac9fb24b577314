import { type FullControlApi, ControlError } from "@waggle/swarm-manager";

/** The calls of `attach/1`. Their parameters are those of the control API, without `nodeId`. */
export type AttachmentCall = "list" | "create" | "update" | "remove";

/** Runs a call of a node. It concerns only this node's attachments. The control API checks the parameters. */
export async function answerAttachmentCall(
  control: FullControlApi,
  nodeId: string,
  { method, params }: { readonly method: string; readonly params: unknown },
): Promise<unknown> {
  const request = { ...(params as object), nodeId } as never;
  switch (method) {
    case "list":
      return (await control.getNode(nodeId)).node.attachments ?? [];
    case "create":
      return control.createAttachment(request);
    case "update":
      return control.updateAttachment(request);
    case "remove":
      return control.removeAttachment(request);
    default:
      throw new ControlError("unimplemented", `no such call: ${method.slice(0, 64)}`);
  }
}
