# Run with `promtool test rules alerts.test.yml`. Each case has series that must fire the alert, and series that must not.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: managers
    interval: 1m
    input_series:
      - { series: 'waggle_node_info{job="well",role="manager"}', values: 1x20 }
      - { series: 'waggle_node_info{job="lost",role="manager"}', values: 1x20 }
      - { series: 'waggle_node_info{job="only-workers",role="worker"}', values: 1x20 }
      - { series: 'waggle_node_info{job="no-swarm",role="none"}', values: 1x20 }
      - { series: 'waggle_raft_is_leader{job="well",instance="a"}', values: 1x20 }
      - { series: 'waggle_raft_is_leader{job="well",instance="b"}', values: 0x20 }
      - { series: 'waggle_raft_is_leader{job="lost",instance="c"}', values: 0x20 }
      - { series: 'waggle_raft_follower_lag_entries{job="well",node_id="slow"}', values: 0+50x20 }
      - {
          series: 'waggle_raft_follower_lag_entries{job="well",node_id="caught-up"}',
          values: 0x16 900 900 900 0,
        }
      - { series: 'waggle_raft_leader_changes_total{job="lost"}', values: 0+1x20 }
      - { series: 'waggle_raft_leader_changes_total{job="well"}', values: 1x10 4x10 }
      - {
          series: 'waggle_raft_sync_seconds_bucket{job="well",instance="a",le="0.25"}',
          values: 0+100x20,
        }
      - {
          series: 'waggle_raft_sync_seconds_bucket{job="well",instance="a",le="+Inf"}',
          values: 0+100x20,
        }
      - {
          series: 'waggle_raft_sync_seconds_bucket{job="well",instance="b",le="0.25"}',
          values: 0+90x20,
        }
      - {
          series: 'waggle_raft_sync_seconds_bucket{job="well",instance="b",le="1"}',
          values: 0+100x20,
        }
      - {
          series: 'waggle_raft_sync_seconds_bucket{job="well",instance="b",le="+Inf"}',
          values: 0+100x20,
        }
    promql_expr_test:
      - expr: count by (alertname, job, instance, node_id) (ALERTS{alertstate="firing"})
        eval_time: 19m
        exp_samples:
          - { labels: '{alertname="WaggleNoQuorum",job="lost"}', value: 1 }
          - { labels: '{alertname="WaggleNoQuorum",job="only-workers"}', value: 1 }
          - { labels: '{alertname="WaggleFollowerLags",job="well",node_id="slow"}', value: 1 }
          - { labels: '{alertname="WaggleLeaderChangesOften",job="lost"}', value: 1 }
          - { labels: '{alertname="WaggleSlowDisk",job="well",instance="b"}', value: 1 }

  - name: nodes
    interval: 1m
    input_series:
      - {
          series: 'waggle_node_ready{hostname="up",role="worker",availability="active"}',
          values: 1x10,
        }
      - {
          series: 'waggle_node_ready{hostname="down",role="worker",availability="active"}',
          values: 0x10,
        }
      - {
          series: 'waggle_node_ready{hostname="drained",role="worker",availability="drain"}',
          values: 0x10,
        }
      - {
          series: 'waggle_node_ready{hostname="voter",role="manager",availability="drain"}',
          values: 0x10,
        }
      - { series: 'waggle_node_condition{hostname="frozen",kind="engine"}', values: 1x10 }
      - { series: 'waggle_node_condition{hostname="up",kind="port"}', values: 1x10 }
      - { series: 'waggle_disk_size_bytes{instance="full"}', values: 50e9x10 }
      - { series: 'waggle_disk_free_bytes{instance="full"}', values: 2e9x10 }
      - { series: 'waggle_disk_size_bytes{instance="huge"}', values: 4e12x10 }
      - { series: 'waggle_disk_free_bytes{instance="huge"}', values: 3e11x10 }
      - { series: 'waggle_disk_size_bytes{instance="tiny"}', values: 1e9x10 }
      - { series: 'waggle_disk_free_bytes{instance="tiny"}', values: 2e8x10 }
      # The time of a test begins at 0.
      - { series: 'waggle_certificate_start_timestamp_seconds{instance="late"}', values: -85e5x10 }
      - { series: 'waggle_certificate_expiry_timestamp_seconds{instance="late"}', values: 5e5x10 }
      - {
          series: 'waggle_certificate_start_timestamp_seconds{instance="one-hour"}',
          values: -3600x10,
        }
      - {
          series: 'waggle_certificate_expiry_timestamp_seconds{instance="one-hour"}',
          values: 3600x10,
        }
      - { series: 'waggle_root_certificate_expiry_timestamp_seconds{job="old"}', values: 2e6x10 }
      - { series: 'waggle_root_certificate_expiry_timestamp_seconds{job="new"}', values: 6e8x10 }
      - { series: 'waggle_ingress_port_conflicts{instance="taken"}', values: 1x10 }
      - { series: 'waggle_relay_port_conflicts{instance="rootless"}', values: 1x10 }
      - { series: 'waggle_ingress_port_conflicts{instance="free"}', values: 0x10 }
    promql_expr_test:
      - expr: count by (alertname, job, instance, hostname) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="WaggleNodeDown",hostname="down"}', value: 1 }
          - { labels: '{alertname="WaggleNodeDown",hostname="voter"}', value: 1 }
          - { labels: '{alertname="WaggleNodeImpaired",hostname="frozen"}', value: 1 }
          - { labels: '{alertname="WaggleDiskNearlyFull",instance="full"}', value: 1 }
          - { labels: '{alertname="WaggleDiskNearlyFull",instance="tiny"}', value: 1 }
          - { labels: '{alertname="WaggleCertificateEndsSoon",instance="late"}', value: 1 }
          - { labels: '{alertname="WaggleRootCertificateEndsSoon",job="old"}', value: 1 }
          - { labels: '{alertname="WagglePortConflict",instance="taken"}', value: 1 }
          - { labels: '{alertname="WagglePortConflict",instance="rootless"}', value: 1 }

  - name: certificates of routes
    interval: 1m
    input_series:
      - {
          series: 'waggle_route_certificate_start_timestamp_seconds{host="due",source="acme"}',
          values: -5270400+0x70,
        }
      - {
          series: 'waggle_route_certificate_expiry_timestamp_seconds{host="due",source="acme"}',
          values: 2505600+0x70,
        }
      - {
          series: 'waggle_route_certificate_start_timestamp_seconds{host="late",source="acme"}',
          values: -6912000+0x70,
        }
      - {
          series: 'waggle_route_certificate_expiry_timestamp_seconds{host="late",source="acme"}',
          values: 864000+0x70,
        }
      - {
          series: 'waggle_route_certificate_start_timestamp_seconds{host="short-lived",source="acme"}',
          values: -345600+0x70,
        }
      - {
          series: 'waggle_route_certificate_expiry_timestamp_seconds{host="short-lived",source="acme"}',
          values: 172800+0x70,
        }
      - {
          series: 'waggle_route_certificate_start_timestamp_seconds{host="own",source="secret"}',
          values: -30672000+0x70,
        }
      - {
          series: 'waggle_route_certificate_expiry_timestamp_seconds{host="own",source="secret"}',
          values: 864000+0x70,
        }
      - {
          series: 'waggle_route_certificate_start_timestamp_seconds{host="own-for-long",source="secret"}',
          values: -28944000+0x70,
        }
      - {
          series: 'waggle_route_certificate_expiry_timestamp_seconds{host="own-for-long",source="secret"}',
          values: 2592000+0x70,
        }
      - { series: 'waggle_route_certificate_problem{host="wrong",cause="dns"}', values: 1x30 stale }
      - {
          series: 'waggle_route_certificate_problem{host="wrong",cause="connection"}',
          values: _x31 1x40,
        }
      - {
          series: 'waggle_route_certificate_problem{host="corrected",cause="dns"}',
          values: 1x30 stale,
        }
    promql_expr_test:
      - expr: count by (alertname, host) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="WaggleRouteCertificateEndsSoon",host="late"}', value: 1 }
          - { labels: '{alertname="WaggleRouteCertificateEndsSoon",host="own"}', value: 1 }
          - { labels: '{alertname="WaggleRouteCertificateFails",host="wrong"}', value: 1 }

  - name: services, with a change of leader from a to b after 6 minutes
    interval: 1m
    input_series:
      - {
          series: 'waggle_service_task_failures_total{instance="a",service="loop"}',
          values: 0+10x6 stale,
        }
      - {
          series: 'waggle_service_task_failures_total{instance="b",service="loop"}',
          values: _x7 70+10x6,
        }
      - {
          series: 'waggle_service_task_failures_total{instance="b",service="burst"}',
          values: _x7 0 50x5,
        }
      - {
          series: 'waggle_service_replicas_desired{instance="a",service="short"}',
          values: 3x6 stale,
        }
      - {
          series: 'waggle_service_replicas_running{instance="a",service="short"}',
          values: 2x6 stale,
        }
      - { series: 'waggle_service_replicas_desired{instance="b",service="short"}', values: _x7 3x6 }
      - { series: 'waggle_service_replicas_running{instance="b",service="short"}', values: _x7 2x6 }
      - { series: 'waggle_service_replicas_desired{instance="b",service="whole"}', values: 3x13 }
      - { series: 'waggle_service_replicas_running{instance="b",service="whole"}', values: 3x13 }
      - { series: 'waggle_service_update_paused{instance="b",service="paused"}', values: _x7 1x6 }
      - { series: 'waggle_service_update_paused{instance="b",service="whole"}', values: _x7 0x6 }
      - { series: 'waggle_job_failing{instance="b",service="backup"}', values: _x7 1x6 }
      - { series: 'waggle_job_failing{instance="b",service="report"}', values: _x7 1 0x5 }
      - { series: 'waggle_standby_fresh{instance="b",volume="late"}', values: _x7 0x6 }
      - { series: 'waggle_standby_fresh{instance="b",volume="new"}', values: _x7 0 1x5 }
    promql_expr_test:
      - expr: count by (alertname, service, volume) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="WaggleTasksCrashInLoop",service="loop"}', value: 1 }
          - { labels: '{alertname="WaggleReplicasMissing",service="short"}', value: 1 }
          - { labels: '{alertname="WaggleJobFails",service="backup"}', value: 1 }
          - { labels: '{alertname="WaggleStandbyLate",volume="late"}', value: 1 }
          - { labels: '{alertname="WaggleUpdatePaused",service="paused"}', value: 1 }
    alert_rule_test:
      - alertname: WaggleReplicasMissing
        eval_time: 12m
        exp_alerts:
          - exp_labels: { service: short, severity: warning }
            exp_annotations:
              summary: short lacks 1 of its replicas.
              action: Run `docker service ps --no-trunc short`.
