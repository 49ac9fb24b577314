# Adds a host name with HTTPS: swarm-node deploy -f compose.yaml -f compose.route.yaml
services:
  web:
    x-routes: localhost
