export { codeOf, messageOf, NodeError } from "@waggle/node/host";
