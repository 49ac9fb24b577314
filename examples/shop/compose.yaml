# A small shop: web ─► api ─► database ◄─ worker. It runs with `docker compose up`, and with `swarm-node deploy`.
name: shop

x-program: &program
  build: .
  secrets: [database-password]
  restart: unless-stopped

x-health: &health
  interval: 2s
  timeout: 3s
  retries: 10

services:
  # Accepts requests, and sends them to the api.
  web:
    image: nginx:1-alpine
    ports: ["${WEB_PORT}:80"]
    # Only a swarm reads this. Every node then answers for the name, with HTTPS.
    x-routes: ["${SHOP_HOST}"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro"]
    healthcheck:
      <<: *health
      test: wget -q -O /dev/null http://127.0.0.1/health
    depends_on:
      api: { condition: service_healthy }
    restart: unless-stopped

  # Accepts orders and shows their state.
  api:
    <<: *program
    command: node api.ts
    healthcheck:
      <<: *health
      test: wget -q -O /dev/null http://127.0.0.1:3000/health
    depends_on:
      migrate: { condition: service_completed_successfully }
    deploy:
      replicas: 2

  # Packs orders, one at a time.
  worker:
    <<: *program
    command: node worker.ts
    depends_on:
      migrate: { condition: service_completed_successfully }

  # Brings the data up to date before the new programs start.
  migrate:
    <<: *program
    command: node migrate.ts
    depends_on:
      database: { condition: service_healthy }
    restart: "no"

  database:
    image: redis:7-alpine
    # Redis reads the password from its standard input, so that it does not appear in process lists.
    command:
      - sh
      - -c
      - |
        exec redis-server --dir /data --appendonly yes --appendfsync always - <<END
        requirepass $$(cat /run/secrets/database-password)
        END
    secrets: [database-password]
    volumes: ["data:/data"]
    healthcheck:
      <<: *health
      test: REDISCLI_AUTH=$$(cat /run/secrets/database-password) redis-cli ping | grep PONG
    restart: unless-stopped

volumes:
  data:
    # Only a swarm reads this. Another node then keeps a copy that is at most five minutes old.
    x-standby: { every: 5m }

secrets:
  database-password:
    environment: DATABASE_PASSWORD
