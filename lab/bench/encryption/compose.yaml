services:
  server:
    image: process
    command: [iperf3, --server]
    deploy: { placement: { constraints: ["node.hostname == ${RECEIVER}"] } }
  # Gives the sending node an address in the network.
  idle:
    image: process
    command: [sleep, 1d]
    deploy: { placement: { constraints: ["node.hostname != ${RECEIVER}"] } }
