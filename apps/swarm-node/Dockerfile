# An image of the node. docs/OPERATING.md describes how to build and run it.
ARG NODE_IMAGE=node:24-slim
FROM ${NODE_IMAGE}

# Networks between machines need these programs. They are installed only if one is missing.
RUN command -v ip && command -v nft && command -v iptables && command -v conntrack || { apt-get update \
  && apt-get install --yes --no-install-recommends iproute2 nftables iptables conntrack wireguard-tools \
  && rm -rf /var/lib/apt/lists/*; }

# The package as `npm pack` writes it. It has no dependencies.
ADD waggle-swarm-node-*.tgz /opt/
RUN mkdir -p /usr/local/bin && ln -s /opt/package/bin/swarm-node.cjs /usr/local/bin/swarm-node

# Tells the node that no process outlives it.
ENV container=oci

# Contains the node's keys, and on managers the state of the swarm.
VOLUME /var/lib/waggle
ENTRYPOINT ["node", "/opt/package/bin/swarm-node.cjs"]
CMD ["run"]
