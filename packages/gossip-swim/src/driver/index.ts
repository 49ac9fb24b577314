/**
 * Connects the SWIM core to a clock, packets and streams. Also provides replicated tables.
 * @packageDocumentation
 */
export { createSwimDriver } from "./create-driver.ts";
export { createTables, type Tables, type TablesOptions, type TablesPort } from "./tables.ts";

export type { CallOptions, SwimDriver, SwimDriverCounts, SwimDriverStatus } from "./driver.ts";
export type { Metrics } from "./metrics.ts";
export type { SwimDriverOptions } from "./options.ts";
export type { ClockPort, DatagramPort, StreamConnection, StreamPort } from "./ports.ts";
export type { TableChange, TableValue } from "../table/watcher.ts";
