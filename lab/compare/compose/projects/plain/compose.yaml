# An ordinary application: a web server, a database with a volume, and a migration.
services:
  web:
    image: ${STAND_IN}
    restart: unless-stopped
    ports: ["8000:80"]
    depends_on:
      migrate: { condition: service_completed_successfully }
      db: { condition: service_healthy }
  migrate:
    image: ${STAND_IN}
    command: migrate --all
    depends_on:
      db: { condition: service_healthy }
  db:
    image: ${STAND_IN}
    restart: always
    volumes: [data:/var/lib/db]
    healthcheck: { test: nc 127.0.0.1 7777, interval: 2s, retries: 30 }
volumes:
  data:
