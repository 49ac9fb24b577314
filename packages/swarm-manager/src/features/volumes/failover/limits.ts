/** The silence after which a machine that may be rebooting is given up. */
export const REBOOT_SILENCE_MS = 600_000;
