// Earlier releases exported this name from `/docker`, so it stays there.
export {
  /** @deprecated Internal to Waggle's packages. */
  ensureProxySocket as provideSteadySocket,
} from "./socket/socket-proxy.ts";
