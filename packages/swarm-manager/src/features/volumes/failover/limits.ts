/**
 * The silence after which a lease has certainly ended. It exceeds the lease by more than a tenth,
 * for clocks that run at different rates.
 */
export const LEASE_SILENCE_MS = 28_000;

/** The silence after which a machine that may be rebooting is given up. */
export const REBOOT_SILENCE_MS = 600_000;

/** The silence after which a node is given up although it still reaches the standby's node. */
export const PARTITION_SILENCE_MS = 120_000;

/** A longer gap between two reports of a node interrupts the leader's contact with it. */
export const CONTACT_GAP_MS = 10_000;

/** The interval at which the leader considers the failover of a volume whose node is down. */
export const FAILOVER_CHECK_MS = 500;
