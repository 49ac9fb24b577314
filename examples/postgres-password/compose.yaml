# docs/recipes/POSTGRES-PASSWORD.md changes the password of this database, and
# docs/recipes/DATABASE-TOOL.md opens it from a laptop.
name: orders

services:
  db:
    image: postgres:15
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD_FILE: /run/secrets/password
    secrets: [password]
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U shop
      interval: 5s

  # Stands for your application. It logs in and writes a row each second.
  app:
    image: postgres:15
    environment:
      PGHOST: db
      PGUSER: shop
    command:
      - sh
      - -c
      - |
        trap exit INT TERM
        export PGPASSWORD=$$(cat /run/secrets/password)
        psql -qc "CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY)"
        while sleep 1; do psql -qAtc "INSERT INTO orders DEFAULT VALUES RETURNING 'order ' || id"; done
    secrets: [password]
    depends_on:
      db: { condition: service_healthy }

volumes:
  data:

secrets:
  password:
    environment: DATABASE_PASSWORD
