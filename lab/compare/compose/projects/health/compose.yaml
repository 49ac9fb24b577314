# Health checks. The first two need the container's own names.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [change]
services:
  own-name:
    <<: *server
    healthcheck:
      {
        test: [CMD, nc, own-name, "7777"],
        interval: 2s,
        timeout: 20s,
        retries: 20,
        start_period: 5s,
      }
  listens:
    <<: *server
    networks: { default: { aliases: [own-alias] } }
    entrypoint:
      - sh
      - -c
      - httpd -h /etc -p "$$(ping -c 1 own-alias | awk -F '[()]' 'NR == 1 { print $$2 }'):90" && exec stand-in
    healthcheck: { test: "wget -qO- listens:90/group", interval: 2s, retries: 20 }
    depends_on: { own-name: { condition: service_healthy } }
    x-probe: wget -qO- listens:90/group | head -n 1
  of-image:
    restart: always
    build: &checked { args: [STAND_IN] }
    healthcheck: { interval: 2s }
  disabled: { restart: always, build: *checked, healthcheck: { disable: true } }
