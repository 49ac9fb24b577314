# A database, and a job that backs it up each night. docs/SCHEDULES.md says how to restore a backup.
name: notes

services:
  database:
    image: redis:7-alpine
    # Redis reads the password from its standard input, so that it does not appear in process lists.
    command:
      - sh
      - -c
      - |
        exec redis-server --dir /data --appendonly yes - <<END
        requirepass $$(cat /run/secrets/password)
        END
    secrets: [password]
    volumes: ["data:/data"]
    healthcheck:
      test: REDISCLI_AUTH=$$(cat /run/secrets/password) redis-cli ping | grep PONG
      interval: 2s

  backup:
    image: redis:7-alpine
    x-schedule:
      cron: "30 2 * * *"
      timezone: Europe/Berlin
      timeout: 1h
      deadline: 6h
    # A second attempt for the same time writes the same file. A file gets its name only when it is complete.
    command:
      - sh
      - -ec
      - |
        cd /backups
        file=$$(echo "$$WAGGLE_SCHEDULED_TIME" | tr -d :).rdb
        REDISCLI_AUTH=$$(cat /run/secrets/password) redis-cli -h database --rdb partial
        mv partial "$$file"
        echo "wrote $$file"
        ls -r *.rdb | tail -n +15 | xargs -r rm
    restart: on-failure
    secrets: [password]
    volumes: ["backups:/backups"]
    depends_on: [database]

volumes:
  data:
  backups:

secrets:
  password:
    environment: DATABASE_PASSWORD
