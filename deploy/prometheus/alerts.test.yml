rule_files: [alerts.yml]
tests:
  - name: every alert fires when its problem lasts
    interval: 1m
    input_series:
      - {series: 'flotilla_partitions_offline{job="flotilla",instance="b1"}', values: 2+0x40}
      - {series: 'flotilla_metadata_leading{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_partitions_under_minimum{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_log_directories_failed{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_log_directories_hanging{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_log_directories_short_of_space{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_log_disk_used_ratio{job="flotilla",instance="b1",directory="/data"}', values: 0.61+0.001x40}
      - {series: 'flotilla_balancer_missing_bytes{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'up{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_partitions_at_minimum{job="flotilla",instance="b1"}', values: 3+0x40}
      - {series: 'flotilla_partitions_under_replicated{job="flotilla",instance="b1"}', values: 3+0x40}
      - {series: 'flotilla_replicas_stopped{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_log_damage_found_total{job="flotilla",instance="b1"}', values: 0+0x20 1+0x19}
      - {series: 'flotilla_elections_won_total{job="flotilla",instance="b1"}', values: 0+60x40}
      - {series: 'flotilla_log_sync_seconds_bucket{job="flotilla",instance="b1",directory="/data",le="0.1"}', values: 0+50x40}
      - {series: 'flotilla_log_sync_seconds_bucket{job="flotilla",instance="b1",directory="/data",le="1.0"}', values: 0+100x40}
      - {series: 'flotilla_log_sync_seconds_bucket{job="flotilla",instance="b1",directory="/data",le="+Inf"}', values: 0+100x40}
      - {series: 'flotilla_event_loop_delay_seconds_bucket{job="flotilla",instance="b1",le="0.5"}', values: 0+599x40}
      - {series: 'flotilla_event_loop_delay_seconds_count{job="flotilla",instance="b1"}', values: 0+600x40}
      - {series: 'flotilla_broker_unfit{job="flotilla",instance="b1",reason="clock_skew"}', values: 1+0x40}
      - {series: 'flotilla_clock_disagrees{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_clock_disagrees{job="flotilla",instance="b2"}', values: 1+0x40}
      - {series: 'flotilla_group_lag_seconds{job="flotilla",instance="b1",group="billing",topic="orders"}', values: 0+60x40}
      - {series: 'flotilla_reader_lag_seconds{job="flotilla",instance="b1",topic="orders",regular="true"}', values: 0+60x40}
      - {series: 'flotilla_group_repeated_rebalances_total{job="flotilla",instance="b1",group="billing"}', values: 0+1x40}
      - {series: 'flotilla_group_expired_age_seconds{job="flotilla",instance="b1",group="billing",topic="orders"}', values: 0+60x40}
      - {series: 'flotilla_transaction_oldest_age_seconds{job="flotilla",instance="b1"}', values: 0+60x40}
      - {series: 'flotilla_coordinator_takeover_shortfall_bytes{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_memory_pool_refusals_total{job="flotilla",instance="b1",pool="groups"}', values: 0+1x40}
      - {series: 'flotilla_memory_direct_failures_total{job="flotilla",instance="b1"}', values: 0+1x40}
      - {series: 'flotilla_transaction_coordinator_heap_bytes{job="flotilla",instance="b1"}', values: 90+0x40}
      - {series: 'flotilla_transaction_coordinator_heap_limit_bytes{job="flotilla",instance="b1"}', values: 100+0x40}
      - {series: 'flotilla_cleaner_lag_seconds{job="flotilla",instance="b1"}', values: 3000+60x40}
      # Partitions wait their turn, or get it soon after the hour.
      - {series: 'flotilla_cleaner_lag_seconds{job="flotilla",instance="b2"}', values: 0+60x40}
      - {series: 'flotilla_cleaner_lag_seconds{job="flotilla",instance="b3"}', values: 1800+60x36 0+0x3}
      - {series: 'flotilla_remote_store_reachable{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_remote_write_errors_total{job="flotilla",instance="b1"}', values: 0+2x40}
      - {series: 'flotilla_remote_upload_lag_seconds{job="flotilla",instance="b1"}', values: 0+60x40}
      - {series: 'flotilla_backup_lag_seconds{job="flotilla",instance="b1"}', values: 0+60x40}
      - {series: 'flotilla_remote_lost_objects_total{job="flotilla",instance="b1"}', values: 0 9+0x39}
      - {series: 'flotilla_mirror_partitions{job="flotilla",instance="b1",link="old",state="stopped"}', values: 1+0x40}
      - {series: 'flotilla_mirror_partitions{job="flotilla",instance="b1",link="old",state="source_unavailable"}', values: 2+0x40}
      - {series: 'flotilla_mirror_lag_seconds{job="flotilla",instance="b1",link="old"}', values: 0+60x40}
      # The metadata leader changes.
      - {series: 'flotilla_mirror_return_behind{job="flotilla",instance="b1",link="old"}', values: 1+0x27 stale}
      - {series: 'flotilla_mirror_cut_missing{job="flotilla",instance="b1",link="old"}', values: 1+0x27 stale}
      - {series: 'flotilla_mirror_return_behind{job="flotilla",instance="b2",link="old"}', values: _x28 1+0x12}
      - {series: 'flotilla_mirror_cut_missing{job="flotilla",instance="b2",link="old"}', values: _x28 1+0x12}
      - {series: 'flotilla_registry_used_percent{job="flotilla",instance="b1"}', values: 80+0x40}
      - {series: 'flotilla_registry_used_percent{job="flotilla",instance="b2"}', values: 80+0x40}
      - {series: 'flotilla_registry_used_percent{job="spacious",instance="b1"}', values: 79+0x40}
      - {series: 'flotilla_iceberg_delayed{job="flotilla",instance="b1",topic="t"}', values: 1+0x40}
      - {series: 'flotilla_iceberg_gap_age_seconds{job="flotilla",instance="b1",topic="t"}', values: 0+60x40}
      - {series: 'flotilla_tls_certificate_expiry_timestamp_seconds{job="flotilla",instance="b1"}', values: 86400+0x40}
      - {series: 'flotilla_remote_credential_renewal_timestamp_seconds{job="flotilla",instance="b1"}', values: 60+0x40}
      - {series: 'flotilla_metrics_dropped_series{job="flotilla",instance="b1"}', values: 7+0x40}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaClusterDown",severity="critical",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaPartitionsOffline",severity="critical",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaNoMetadataLeader",severity="critical",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaPartitionsUnderMinimum",severity="critical",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaLogDirectoryFailed",severity="critical",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaDiskFull",severity="critical",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaBrokerDown",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaPartitionsAtMinimum",severity="warning",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaPartitionsUnderReplicated",severity="warning",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaReplicasStopped",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaCorruptionFound",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaFrequentElections",severity="warning",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaDiskFilling",severity="warning",job="flotilla",instance="b1",directory="/data"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaNoSpaceForRepair",severity="warning",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaSlowDisk",severity="warning",job="flotilla",instance="b1",directory="/data"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaEventLoopDelayed",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaClockSkew",severity="warning",job="flotilla",instance="b1",reason="clock_skew"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaClockSkew",severity="warning",job="flotilla",instance="b2"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaConsumerLag",severity="warning",job="flotilla",group="billing",topic="orders"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaReaderLag",severity="warning",job="flotilla",topic="orders"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaGroupNeverSettles",severity="warning",job="flotilla",group="billing"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaRecordsExpiredUnread",severity="warning",job="flotilla",group="billing",topic="orders"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaTransactionStuck",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaCoordinatorHeapFull",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaCoordinatorCannotTakeOver",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaMemoryPoolRefusing",severity="warning",job="flotilla",instance="b1",pool="groups"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaOutOfDirectMemory",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaCompactionBehind",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaObjectStoreUnreachable",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaUploadsBehind",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaObjectsLost",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaBackupBehind",severity="warning",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaMirrorStopped",severity="warning",job="flotilla",link="old"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaMirrorSourceUnavailable",severity="warning",job="flotilla",link="old"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaMirrorLag",severity="warning",job="flotilla",link="old"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaMirrorReturnBehind",severity="warning",job="flotilla",link="old"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaMirrorCutMissing",severity="warning",job="flotilla",link="old"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaRegistryFilling",severity="warning",job="flotilla"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaTableDelayed",severity="warning",job="flotilla",topic="t"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaTableGap",severity="warning",job="flotilla",topic="t"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaCertificateExpires",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaStoreCredentialExpires",severity="warning",job="flotilla",instance="b1"}'}
          - {value: 1, labels: 'ALERTS{alertstate="firing",alertname="FlotillaSeriesDropped",severity="info",job="flotilla",instance="b1"}'}

  - name: none fires for a short restart, a burst of elections, old corruption or a broker without TLS and tiered storage
    interval: 1m
    input_series:
      - {series: 'flotilla_partitions_offline{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_metadata_leading{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_partitions_under_minimum{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_log_directories_failed{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_log_directories_hanging{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_log_directories_short_of_space{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_log_disk_used_ratio{job="flotilla",instance="b1",directory="/data"}', values: 0.8+0x40}
      - {series: 'flotilla_balancer_missing_bytes{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'up{job="flotilla",instance="b1"}', values: 1+0x10 0 0 1+0x27}
      - {series: 'flotilla_partitions_at_minimum{job="flotilla",instance="b1"}', values: 0+0x10 3 3 0+0x27}
      - {series: 'flotilla_partitions_under_replicated{job="flotilla",instance="b1"}', values: 0+0x20 3+0x19}
      - {series: 'flotilla_replicas_stopped{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_log_damage_found_total{job="flotilla",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_elections_won_total{job="flotilla",instance="b1"}', values: 0+0x20 5000+0x19}
      - {series: 'flotilla_log_sync_seconds_bucket{job="flotilla",instance="b1",directory="/data",le="0.1"}', values: 0+100x40}
      - {series: 'flotilla_log_sync_seconds_bucket{job="flotilla",instance="b1",directory="/data",le="1.0"}', values: 0+100x40}
      - {series: 'flotilla_log_sync_seconds_bucket{job="flotilla",instance="b1",directory="/data",le="+Inf"}', values: 0+100x40}
      - {series: 'flotilla_event_loop_delay_seconds_bucket{job="flotilla",instance="b1",le="0.5"}', values: 0+600x40}
      - {series: 'flotilla_event_loop_delay_seconds_count{job="flotilla",instance="b1"}', values: 0+600x25 15601+600x14}
      - {series: 'flotilla_group_lag_seconds{job="flotilla",instance="b1",group="billing",topic="orders"}', values: 30+0x40}
      - {series: 'flotilla_group_lag_seconds{job="flotilla",instance="b1",group="console-consumer-7",topic="orders"}', values: 0+60x40}
      - {series: 'flotilla_group_expired_age_seconds{job="flotilla",instance="b1",group="billing",topic="orders"}', values: 4000+60x40}
      - {series: 'flotilla_transaction_oldest_age_seconds{job="flotilla",instance="b1"}', values: 10+0x40}
      - {series: 'flotilla_remote_store_reachable{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_remote_write_errors_total{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_remote_upload_lag_seconds{job="flotilla",instance="b1"}', values: 60+0x40}
      - {series: 'flotilla_backup_lag_seconds{job="flotilla",instance="b1"}', values: 60+0x40}
      - {series: 'flotilla_remote_lost_objects_total{job="flotilla",instance="b1"}', values: 9+0x40}
      - {series: 'flotilla_backup_lost_partitions{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_mirror_partitions{job="flotilla",instance="b1",link="old",state="stopped"}', values: 0+0x40}
      - {series: 'flotilla_mirror_partitions{job="flotilla",instance="b1",link="old",state="source_unavailable"}', values: 0+0x10 2 2 0+0x27}
      - {series: 'flotilla_mirror_lag_seconds{job="flotilla",instance="b1",link="old"}', values: 0+0x10 900 600 400 1+0x26}
      - {series: 'flotilla_mirror_return_behind{job="flotilla",instance="b1",link="old"}', values: 0+0x10 1 1 0+0x27}
      - {series: 'flotilla_mirror_cut_missing{job="flotilla",instance="b1",link="old"}', values: 0+0x10 1 1 0+0x27}
      - {series: 'flotilla_iceberg_delayed{job="flotilla",instance="b1",topic="t"}', values: 0+0x10 1 1 0+0x27}
      - {series: 'flotilla_iceberg_gap_age_seconds{job="flotilla",instance="b1",topic="t"}', values: 4000+60x40}
      - {series: 'flotilla_tls_certificate_expiry_timestamp_seconds{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_remote_credential_renewal_timestamp_seconds{job="flotilla",instance="b1"}', values: 0+0x40}
      - {series: 'flotilla_metrics_dropped_series{job="flotilla",instance="b1"}', values: 0+0x40}
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertstate="firing"}[30m])
        eval_time: 30m
        exp_samples: []

  - name: a broker without a scrape target is down, but not one that has a new address or is decommissioned
    interval: 1m
    input_series:
      - {series: 'up{job="flotilla/pending",instance="b1"}', values: 1+0x40}
      - {series: 'flotilla_brokers_registered{job="flotilla/pending",instance="b1"}', values: 2+0x40}
      - {series: 'up{job="flotilla/gone",instance="b1"}', values: 1+0x10 stale}
      - {series: 'flotilla_brokers_registered{job="flotilla/gone",instance="b1"}', values: 1+0x10 stale}
      - {series: 'up{job="flotilla/moved",instance="b1"}', values: 1+0x40}
      - {series: 'up{job="flotilla/moved",instance="old"}', values: 1+0x10 stale}
      - {series: 'up{job="flotilla/moved",instance="new"}', values: _x13 1+0x27}
      - {series: 'flotilla_brokers_registered{job="flotilla/moved",instance="b1"}', values: 2+0x40}
      - {series: 'up{job="flotilla/shrunk",instance="b1"}', values: 1+0x40}
      - {series: 'up{job="flotilla/shrunk",instance="b2"}', values: 1+0x10 stale}
      - {series: 'flotilla_brokers_registered{job="flotilla/shrunk",instance="b1"}', values: 2+0x10 1+0x29}
      - {series: 'up{job="other",instance="b1"}', values: 1+0x10 stale}
    promql_expr_test:
      - expr: count by (job) (max_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples:
          - {value: 1, labels: '{job="flotilla/pending"}'}
          - {value: 2, labels: '{job="flotilla/gone"}'}

  - name: a cluster is down when all its targets fail or vanish, whatever its job is called
    interval: 1m
    input_series:
      - {series: 'up{job="flotilla/one-left",instance="b1"}', values: 1+0x20}
      - {series: 'up{job="flotilla/one-left",instance="b2"}', values: 0+0x20}
      - {series: 'up{job="flotilla/gone",instance="b1"}', values: 1+0x10 stale}
      - {series: 'up{job="kafka",instance="b1"}', values: 1+0x10 0+0x9}
      - {series: 'flotilla_brokers_registered{job="kafka",instance="b1"}', values: 1+0x10 stale}
      - {series: 'up{job="other",instance="b1"}', values: 0+0x20}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertstate="firing",severity="critical"})
        eval_time: 13m
        exp_samples:
          - {value: 1, labels: '{job="flotilla/gone"}'}
          - {value: 1, labels: '{job="kafka"}'}

  - name: a group never settles if members keep leaving soon after they join, but not during a deployment
    interval: 5m
    input_series:
      - {series: 'flotilla_group_repeated_rebalances_total{job="flotilla",instance="b1",group="looping"}', values: 0+1x24}
      - {series: 'flotilla_group_rebalances_total{job="flotilla",instance="b1",group="long-deployment"}', values: 0+20x24}
      - {series: 'flotilla_group_repeated_rebalances_total{job="flotilla",instance="b1",group="long-deployment"}', values: 0+0x24}
      - {series: 'flotilla_group_repeated_rebalances_total{job="flotilla",instance="b1",group="rolled-back"}', values: 0+20x2 40+0x21}
    promql_expr_test:
      - expr: count by (alertname, group) (max_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 2h
        exp_samples:
          - {value: 1, labels: '{alertname="FlotillaGroupNeverSettles",group="looping"}'}

  - name: a stopped job keeps its alert while the metadata's leadership moves, and a brief reader raises none
    interval: 1m
    input_series:
      - {series: 'flotilla_reader_lag_seconds{job="flotilla",instance="b1",topic="job",regular="true"}', values: 0+60x30 stale}
      - {series: 'flotilla_reader_lag_seconds{job="flotilla",instance="b2",topic="job",regular="true"}', values: _x32 1920+60x10}
      - {series: 'flotilla_reader_lag_seconds{job="flotilla",instance="b1",topic="peeked",regular="false"}', values: 0+60x40}
    promql_expr_test:
      - expr: count by (alertname, topic) (ALERTS{alertstate="firing"})
        eval_time: 33m
        exp_samples:
          - {value: 1, labels: '{alertname="FlotillaReaderLag",topic="job"}'}

  - name: consumers that commit rarely or run every ten minutes do not lag, but a stuck one does
    interval: 1m
    input_series:
      - {series: 'flotilla_group_lag_seconds{job="flotilla",instance="b1",group="periodic",topic="t"}', values: 30+60x10 30+60x10 30+60x10 30+60x10}
      - {series: 'flotilla_group_lag_seconds{job="flotilla",instance="b1",group="file-per-quarter",topic="t"}', values: 0+60x15 0+60x15 0+60x11}
      - {series: 'flotilla_group_lag_seconds{job="flotilla",instance="b1",group="stuck",topic="t"}', values: 0+60x43}
    promql_expr_test:
      - expr: count by (alertname, group) (max_over_time(ALERTS{alertstate="firing"}[43m]))
        eval_time: 43m
        exp_samples:
          - {value: 1, labels: '{alertname="FlotillaConsumerLag",group="stuck"}'}
