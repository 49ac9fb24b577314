# Published ports, and the address that a server sees of its clients.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [crash, change]
services:
  forms:
    <<: *server
    ports:
      - 8030:80
      - 8031-8032:81-82
      - 8033-8035:83
      - "84"
      - 8036:86/udp
      - {
          name: web,
          target: 87,
          published: "8037",
          protocol: tcp,
          app_protocol: http,
          mode: ingress,
        }
  local:
    <<: *server
    ports: ["127.0.0.1:8040:80", "0.0.0.0:8041:81", { target: 82, published: "8042", mode: host }]
  mirror:
    <<: *server
    entrypoint:
      [sh, -c, "nc -ll -p 90 -e sh /mirror judge & nc -ll -p 91 -e sh /mirror & exec stand-in"]
    configs: [mirror]
    ports: ["8043:90"]
  client:
    <<: *server
    depends_on: [mirror]
    x-probe: |
      own=$$(hostname -i | awk -F. '{ printf "%02X%02X%02X%02X", $$4, $$3, $$2, $$1 }')
      [ "$$(nc mirror 91)" = "$$own" ] && echo "own address" || echo "other address"
configs:
  mirror: { file: mirror }
