/** How many times larger the ingress network becomes, if the address pool has room. */
export const INGRESS_GROWTH_FACTOR = 4;
