/** How many times larger the ingress network becomes, if the address pool has room. */
export const INGRESS_GROWTH_FACTOR = 4;

/** The time that nodes get to set up a new ingress network before services move there. */
export const INGRESS_SETUP_MS = 5_000;

/** How often the leader checks whether a retired ingress network can be left or removed. */
export const RETIRED_INGRESS_CHECK_MS = 5_000;
