# Subnets, resolvers, and the networks of the Engine.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [crash, change]
services:
  own:
    <<: *server
    networks: { own: { driver_opts: { note: ignored } } }
    dns: [10.88.0.3]
    dns_search: [example]
    dns_opt: ["timeout:3"]
    extra_hosts: ["fixed=10.88.0.3", "six=[2001:db8::1]", "host.docker.internal=host-gateway"]
    x-probe: |
      nc outside.example 7777; nc outside 7777; nc fixed 7777; grep six /etc/hosts
      nc host.docker.internal 8020
      ip -o -4 address show eth0 | grep -o '172.29.5.[0-9]*/[0-9]*' | sed 's/\.1[2-9][0-9]\//.high\//'
      ip route | grep -o 'default via [0-9.]*'
  six:
    <<: *server
    networks: [six]
    x-probe: ip -o -6 address | grep -c fd00:5
  bridge: { <<: *server, network_mode: bridge, ports: ["8021:80"] }
  host: { <<: *server, network_mode: host, ports: ["8020:8020"] }
  none: { <<: *server, network_mode: none }
networks:
  own:
    driver_opts: { com.docker.network.driver.mtu: 1300 }
    enable_ipv4: true
    ipam:
      config: [{ subnet: 172.29.5.0/24, gateway: 172.29.5.9, ip_range: 172.29.5.128/26 }]
  six:
    enable_ipv6: true
    ipam:
      config: [{ subnet: 172.29.6.0/24 }, { subnet: "fd00:5::/64" }]
