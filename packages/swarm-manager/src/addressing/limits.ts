/**
 * IPv6 subnets that are tried for a network. If none is free, the network is refused, and the user
 * must give a subnet.
 */
export const IPV6_SUBNET_TRIES_MAX = 16n;
