import { InvalidArgumentError } from "commander";
import { DASHBOARD_HOST } from "@waggle/node/host";

/** Reads `--dashboard-addr`. Returns the port, or `none`. @throws InvalidArgumentError */
export function readDashboardAddress(given: string): string {
  if (given === "none") return given;
  const port = /^(?:(?:127\.0\.0\.1|localhost):)?(\d{1,5})$/.exec(given)?.[1];
  if (port !== undefined && Number(port) <= 65_535) return port;
  throw new InvalidArgumentError(
    `use ${DASHBOARD_HOST}:PORT, a port, or none. The dashboard is not encrypted, so it listens only on loopback. From` +
      ` another machine, use a tunnel: ssh -L PORT:${DASHBOARD_HOST}:PORT MANAGER`,
  );
}
