# Several containers of a service, and the keys that only a swarm has.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [crash]
services:
  scaled:
    <<: *server
    scale: 2
    x-probe: nslookup -type=a scaled | grep -c '^Address. [0-9]'
  direct:
    <<: *server
    deploy:
      replicas: 2
      endpoint_mode: dnsrr
      labels: { a: b }
      update_config: { parallelism: 2, order: stop-first }
      rollback_config: { parallelism: 2 }
      placement: { constraints: [node.role == manager] }
    x-probe: nslookup -type=a direct | grep -c '^Address. [0-9]'
  everywhere:
    <<: *server
    deploy: { mode: global }
    x-probe: nslookup -type=a scaled | grep -c '^Address. [0-9]'
  nowhere:
    <<: *server
    deploy: { replicas: 0 }
