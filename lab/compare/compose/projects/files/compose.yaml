# Secrets, configs, and the files and folders of the project.
x-server: &server { image: "${STAND_IN}", restart: always }
x-without: [crash]
services:
  secrets:
    <<: *server
    secrets:
      - plain
      - private
      - empty
      - { source: plain, target: /etc/owned, uid: "1000", gid: "1000", mode: 0o400 }
      - { source: variable, target: renamed, uid: "1000", gid: "1000", mode: 0o440 }
  configs:
    <<: *server
    user: app
    configs: [plain, program, variable, { source: content, target: /etc/app/content, mode: 0o640 }]
    x-probe: /program
  mounts:
    <<: *server
    volumes:
      - ./plain:/m/plain:ro
      - ./plain:/m/writable
      - ./program:/m/program:ro
      - ./private:/m/private:ro
      - ./site:/m/site:ro,z
      - ./site:/m/site-writable
      - ./data:/m/data
      - {
          type: bind,
          source: ./missing,
          target: /m/missing,
          consistency: cached,
          bind: { create_host_path: true },
        }
    x-probe: /m/program; cat /m/site/page /m/data/rows
secrets:
  plain: { file: plain, name: files-own-name, labels: { a: b } }
  private: { file: private }
  empty: { file: empty }
  variable: { environment: STAND_IN }
configs:
  plain: { file: plain, name: files-own-name, labels: { a: b } }
  program: { file: program }
  variable: { environment: STAND_IN }
  content: { content: "a {{b}} $$c" }
