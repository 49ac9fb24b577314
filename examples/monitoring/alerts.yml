# Alert rules for Prometheus. Metrics of the whole swarm come from the leader, so these rules drop `instance`: an alert
# continues when the leader changes.
groups:
  - name: waggle-managers
    rules:
      - alert: WaggleNoQuorum
        expr: |
          count by (job) (waggle_node_info{role!="none"})
            unless max by (job) (waggle_raft_is_leader) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The swarm has no leader. Tasks continue, but nothing can change and failed tasks are not replaced.
          action: Start or unlock a majority of the managers. If they are lost, see "When most managers are lost" in OPERATING.md.

      - alert: WaggleFollowerLags
        expr: max by (job, node_id) (waggle_raft_follower_lag_entries) > 100
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Manager {{ $labels.node_id }} is {{ $value }} entries behind the leader.
          action: Check its disk and its connection to the leader.

      - alert: WaggleLeaderChangesOften
        expr: max by (job) (increase(waggle_raft_leader_changes_total[15m])) > 5
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The leader changed more than five times in 15 minutes.
          action: Check the managers for a full processor, a slow disk and lost packets.

      - alert: WaggleSlowDisk
        expr: histogram_quantile(0.99, rate(waggle_raft_sync_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Writes to the Raft log on {{ $labels.instance }} take more than 250 ms.
          action: Move the data directory to a faster disk, or drain the manager.

  - name: waggle-nodes
    rules:
      - alert: WaggleNodeDown
        # A drained worker may be down on purpose. A drained manager still counts in the quorum.
        expr: |
          max by (job, node_id, hostname, role) (
            waggle_node_ready{availability!="drain"} or waggle_node_ready{role="manager"}
          ) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The {{ $labels.role }} {{ $labels.hostname }} is down.
          action: Start it, or remove it with `docker node rm`.

      - alert: WaggleNodeImpaired
        # Ports have an alert of their own.
        expr: max by (job, node_id, hostname, kind) (waggle_node_condition{kind!="port"})
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.hostname }} has a problem with its {{ $labels.kind }}.
          action: Run `swarm-node explain node {{ $labels.node_id }}`.

      - alert: WaggleDiskNearlyFull
        expr: |
          waggle_disk_free_bytes < 0.1 * waggle_disk_size_bytes and waggle_disk_free_bytes < 20e9
            or waggle_disk_free_bytes < 256e6
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The disk with the data directory of {{ $labels.instance }} has {{ $value | humanize }}B left.
          action: Free some space. A leader with a full disk refuses changes.

      - alert: WaggleCertificateEndsSoon
        # A node renews its certificate when a fifth of its time is left, at the latest.
        expr: |
          waggle_certificate_expiry_timestamp_seconds - time()
            < 0.1 * (waggle_certificate_expiry_timestamp_seconds - waggle_certificate_start_timestamp_seconds)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} was not renewed, and ends in {{ $value | humanizeDuration }}.
          action: Check the clock of the node and its connection to the managers. `docker info` on it shows the reason.

      - alert: WaggleRootCertificateEndsSoon
        expr: max by (job) (waggle_root_certificate_expiry_timestamp_seconds) - time() < 30 * 86400
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The root certificate ends in {{ $value | humanizeDuration }}. Nodes cannot connect after that.
          action: Run `docker swarm ca --rotate`.

      - alert: WagglePortConflict
        expr: waggle_ingress_port_conflicts > 0 or waggle_relay_port_conflicts > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A published port cannot be opened on {{ $labels.instance }}.
          action: The log of the node names the port and the reason. Free the port, or publish another port.

  - name: waggle-certificates
    rules:
      - alert: WaggleRouteCertificateEndsSoon
        # An automatic certificate is renewed when a fifth of its time is left, at the latest.
        expr: |
          max by (job, host, source) (
            waggle_route_certificate_expiry_timestamp_seconds{source!="temporary"} - time()
              < clamp_max(0.15 * (
                waggle_route_certificate_expiry_timestamp_seconds - waggle_route_certificate_start_timestamp_seconds
              ), 14 * 86400)
          )
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: The certificate of {{ $labels.host }} ends in {{ $value | humanizeDuration }}.
          action: Run `swarm-node route ls`. If the source is `secret`, deploy a new certificate.

      - alert: WaggleRouteCertificateFails
        expr: max by (job, host) (waggle_route_certificate_problem)
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.host }} has got no new certificate for an hour."
          action: Run `swarm-node certificate ls`.

  - name: waggle-services
    rules:
      - alert: WaggleTasksCrashInLoop
        # `for` is longer than the range, so a single burst of failures does not count.
        expr: sum by (job, service) (increase(waggle_service_task_failures_total[5m])) >= 3
        for: 6m
        labels: { severity: warning }
        annotations:
          summary: Tasks of {{ $labels.service }} fail again and again.
          action: Run `docker service logs {{ $labels.service }}`.

      - alert: WaggleReplicasMissing
        expr: max by (job, service) (waggle_service_replicas_desired - waggle_service_replicas_running) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.service }} lacks {{ $value }} of its replicas."
          action: Run `docker service ps --no-trunc {{ $labels.service }}`.

      - alert: WaggleJobFails
        expr: max by (job, service) (waggle_job_failing) == 1
        labels: { severity: warning }
        annotations:
          summary: The last run of {{ $labels.service }} failed or was skipped.
          action: Run `swarm-node job history {{ $labels.service }}`.

      - alert: WaggleStandbyLate
        expr: max by (job, volume) (waggle_standby_fresh) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The standby copy of {{ $labels.volume }} is late or missing.
          action: Run `swarm-node volume ls`.

      - alert: WaggleUpdatePaused
        expr: max by (job, service) (waggle_service_update_paused) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The update of {{ $labels.service }} was paused, because new tasks failed.
          action: Correct the service, or run `docker service rollback {{ $labels.service }}`.
