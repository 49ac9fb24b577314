# Names, and the isolation between networks.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [change]
services:
  proxy:
    <<: *server
    networks: [front, outer]
    ports: ["8010:80"]
    links: ["api:linked"]
    external_links: [networks-api]
  api:
    <<: *server
    container_name: networks-api
    hostname: api-host
    networks:
      front: { aliases: [api.front.example] }
      back: { aliases: [api-back] }
    x-probe: nc networks-db-1 7777; nc db.networks_back 7777; ping -c 1 -W 4 db >/dev/null && echo ping
  db:
    <<: *server
    networks: [back]
    ports: ["8011:81"]
  other:
    <<: *server
    networks: [side]
    ports: ["8012:82"]
networks:
  front: { name: networks-own-name, labels: { a: b }, attachable: true }
  back: { internal: true }
  side: { driver: bridge }
  outer: { external: true, name: networks-outer }
