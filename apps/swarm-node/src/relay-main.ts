import { runRelay } from "@waggle/relay/server";

runRelay();
