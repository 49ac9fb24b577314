import { createEngineApi, type UsersPort } from "@waggle/engine-api";
import { authorityFingerprint, createJoinSecret, formatInvitation } from "@waggle/swarm-identity";
import type { Caller, NodeDescription, View } from "@waggle/swarm-state";
import { clusterOf, sleep } from "@waggle/swarm-state/internal";
import type { Clock } from "../../base/clock.ts";
import type { NodeContext } from "../../base/context.ts";
import { NodeError } from "../../base/errors.ts";
import {
  DEFAULT_HTTPS_DASHBOARD_PORT,
  DEFAULT_USER_PORT,
  type UserSettings,
} from "../../base/settings.ts";
import { createHttpsDashboard } from "../dashboard/https.ts";
import { userTokenOf } from "../dashboard/token.ts";
import type { RunningManager } from "../manager.ts";
import { type UserPortContext, managersOf, userAddresses } from "./addresses.ts";
import { createApiService, hashSecret } from "./api-service.ts";
import { INVITATION_ADDRESSES_MAX } from "./limits.ts";
import { UserSessions, type SessionSource } from "./sessions.ts";
import { UserPorts, type WantedPort } from "./user-ports.ts";

/**
 * How long creating an invitation waits for all managers to open their user ports. After that, it
 * lists only the open ones.
 */
const PORTS_WAIT_MS = 5_000;

/** Validity of a user's link: 12 hours. Then its streams are closed. */
const USER_TOKEN_MS: number = 12 * 3_600_000;

const POLL_MS = 25;

/** Implements {@link UsersPort.invite}. */
function createInviter(manager: SessionSource, clock: Clock): UsersPort["invite"] {
  return async (store) => {
    const secret = createJoinSecret();
    const user = await store(hashSecret(secret));
    const view = (): View => manager.store.view();
    // Wait for the managers' user ports, which open only once the first user exists.
    const isReady = (): boolean => view().index >= user.version && haveAllReported(view());
    for (let waitedMs = 0; waitedMs < PORTS_WAIT_MS && !isReady(); waitedMs += POLL_MS) {
      await sleep(clock, POLL_MS);
    }
    const authority = clusterOf(view())?.keys?.userAuthority;
    if (authority === undefined) {
      throw new Error(
        `user ${user.name} was stored, but this manager lags behind. Run: swarm-node user invite ${user.name}`,
      );
    }
    const addresses = userAddresses(view()).slice(0, INVITATION_ADDRESSES_MAX);
    const fingerprint = authorityFingerprint(authority.certificate);
    return { user, addresses, text: formatInvitation({ addresses, fingerprint, secret }) };
  };
}

function haveAllReported(view: View): boolean {
  return managersOf(view).every(
    ({ status, description }) => status.state !== "ready" || description?.userPorts !== undefined,
  );
}

export interface UserAccessOptions {
  readonly context: NodeContext;
  readonly settings: UserSettings;
  readonly identity: UserPortContext["identity"] & { readonly nodeId: string };
  readonly manager: RunningManager;
  /** Called when the result of {@link UserAccess.report} has changed. */
  readonly onChanged: () => void;
}

/** What a manager offers to users on other machines. */
export interface UserAccess extends UsersPort {
  report(): NodeDescription["userPorts"];
  close(): Promise<void>;
}

/**
 * Starts remote user access, whose ports are open while the swarm has users. Problems are reported
 * as node conditions.
 */
export function startUserAccess(options: UserAccessOptions): UserAccess {
  const { context, settings, identity, manager, onChanged } = options;
  const { dashboard, logger } = context;
  const { clock, network: host } = context.platform;
  const { store } = manager;
  const sessions = new UserSessions(manager, clock, logger);
  const api = createEngineApi(context.enginePorts());
  const wanted: WantedPort[] = [
    {
      name: "api",
      option: "--user-addr",
      typed: settings.address ?? "",
      defaultPort: DEFAULT_USER_PORT,
      createService: () => createApiService({ api, manager, sessions, logger }),
    },
  ];
  if (dashboard !== undefined) {
    const shared = { nodeId: identity.nodeId, manager, logger, sessions, api, clock };
    wanted.push({
      name: "dashboard",
      option: "--dashboard-https-addr",
      typed: settings.dashboardAddress ?? "",
      defaultPort: DEFAULT_HTTPS_DASHBOARD_PORT,
      createService: (port) => createHttpsDashboard({ ...dashboard, ...shared }, port),
    });
  }
  const ports = new UserPorts({
    wanted: wanted.filter(({ typed }) => typed !== "none"),
    machine: { settings, identity, hostname: context.hostname, host },
    store,
    clock,
    conditions: context.conditions,
    onChanged,
  });
  return {
    report: () => ports.report,
    addresses: () => userAddresses(store.view()),
    invite: createInviter(manager, clock),
    dashboardLink: (caller) => linkOf(store.view(), caller, ports.report?.dashboard, clock.now()),
    close: async () => {
      sessions.close();
      await Promise.all([ports.close(), api.close()]);
    },
  };
}

/** @throws NodeError `unavailable` */
function linkOf(view: View, { name }: Caller, address: string | undefined, nowMs: number): string {
  const user = view.byName("user", name);
  const token = user && userTokenOf(view, user, nowMs + USER_TOKEN_MS);
  if (address !== undefined && token !== undefined) return `https://${address}/#token=${token}`;
  throw new NodeError(
    "unavailable",
    "this manager serves no dashboard over HTTPS. It is turned off, or `swarm-node explain node self` names the problem",
  );
}
