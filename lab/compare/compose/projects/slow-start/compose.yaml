# Services that need time or several attempts for their first start.
x-without: [crash, change]
services:
  db: { image: "${STAND_IN}", restart: always }
  third-attempt:
    image: ${STAND_IN}
    restart: on-failure
    depends_on: [db]
    volumes: [attempts:/attempts]
    entrypoint:
      [sh, -c, "echo >>/attempts/count; [ $$(wc -l </attempts/count) -ge 3 ] && exec stand-in"]
  slow:
    image: ${STAND_IN}
    restart: always
    entrypoint: [sh, -c, "sleep 12; exec stand-in"]
    healthcheck: { test: nc 127.0.0.1 7777, interval: 1s, retries: 2 }
    x-await: healthy
volumes:
  attempts:
