# Rights, limits, and files in memory.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [crash, change]
services:
  narrow:
    <<: *server
    cap_drop: [ALL]
    cap_add: [net_admin, CAP_CHOWN]
    read_only: true
    security_opt: ["no-new-privileges:true", seccomp=profile.json]
    sysctls: { net.core.somaxconn: 777 }
    ulimits: { nofile: { soft: 1000, hard: 2000 }, nproc: 5000, core: 0 }
    oom_score_adj: 300
    mem_limit: 64m
    mem_reservation: 32m
    cpus: 0.5
    pids_limit: 200
    shm_size: 16m
    x-probe: cat /proc/sys/net/core/somaxconn; mkdir /dev/shm/refused; stat -c %a /dev/shm; grep ' /dev/shm ' /proc/mounts | cut -d' ' -f4
  wide:
    <<: *server
    cap_add: [SYS_PTRACE]
    cap_drop: [MKNOD]
    security_opt: [seccomp:unconfined, apparmor:unconfined, label:disable]
    devices: ["/dev/zero:/dev/own:r"]
    cpu_period: 50000
    cpu_quota: 40000
    x-probe: head -c 2 /dev/own | xxd -p
  resources:
    <<: *server
    deploy:
      resources:
        limits: { cpus: "0.75", memory: 48m, pids: 150 }
        reservations: { cpus: "0.1", memory: 16m }
  tmpfs:
    <<: *server
    user: app
    volumes:
      - { type: tmpfs, target: /m/long, tmpfs: { size: 2m, mode: 0o770 } }
    tmpfs: [/m/short, "/m/options:size=1m,mode=750,uid=1000,exec", /www]
