# Counts visits: web ─► counter. Both run as plain processes, so the nodes need no Docker Engine.
name: visits

services:
  web:
    image: process
    # With the image `process`, this folder is brought to the nodes as it is.
    build: .
    command: [node, web.mjs]
    # Empty: a user of its own, on a node that runs as root.
    user: ${RUN_AS:-}
    ports: ["${WEB_PORT:-8080}:3000"]
    environment:
      PORT: 3000
      # On a node without overlay networks, the process gets the address of a local relay instead.
      COUNTER_ADDRESS: counter:4000
    depends_on: [counter]
    deploy:
      replicas: 3

  counter:
    image: process
    build: .
    command: [node, counter.mjs]
    user: ${RUN_AS:-}
    environment:
      # Declares the port of the service. On a node without overlay networks, the process gets a free one instead.
      PORT: 4000
