# What a second deployment replaces, and what it leaves alone.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [crash]
services:
  db: { <<: *server }
  follows: { <<: *server, depends_on: { db: { condition: service_started, restart: true } } }
  stays: { <<: *server, depends_on: { job: { condition: service_completed_successfully } } }
  job: { image: "${STAND_IN}" }
  grows: { <<: *server }
  removed: { <<: *server, volumes: [data:/data] }
volumes:
  data:
