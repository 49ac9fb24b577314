# Signals, grace periods, and the order of stops.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [crash]
services:
  db: { <<: *server, stop_signal: SIGUSR1 }
  slow:
    <<: *server
    depends_on: [db]
    entrypoint: [sh, -c, "trap 'sleep 12; exit 3' TERM; stand-in & wait"]
    stop_grace_period: 1m
  deaf:
    <<: *server
    depends_on: [slow]
    entrypoint: [sh, -c, "trap '' TERM; stand-in & wait"]
    stop_grace_period: 1500ms
  of-image:
    restart: always
    build: &quitting { args: [STAND_IN] }
  over-image: { restart: always, build: *quitting, stop_signal: SIGTERM }
