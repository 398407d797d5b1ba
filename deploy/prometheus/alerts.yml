# Alert rules for Flotilla. Each Prometheus job is one cluster. Tests: promtool test rules alerts.test.yml
groups:
  - name: flotilla
    rules:
      - alert: FlotillaClusterDown
        # The other critical alerts need a broker that reports. Pods that are gone have no `up`, so a job is remembered for a day.
        expr: |
          group by (job) (last_over_time(up{job=~"flotilla.*"}[1d]) or last_over_time(flotilla_brokers_registered[1d]))
          unless on (job) up == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: No broker answers scrapes
          description: "Start the brokers, or read their logs. If they run, check the network from Prometheus."

      - alert: FlotillaPartitionsOffline
        expr: max by (job) (flotilla_partitions_offline) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Partitions have no leader
          description: "Start the brokers that are down. flotilla partition explain says what a partition waits for."

      - alert: FlotillaNoMetadataLeader
        expr: sum by (job) (flotilla_metadata_leading) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No broker leads the cluster metadata
          description: "Start a majority of the metadata voters. Until then topics and settings cannot change."

      - alert: FlotillaPartitionsUnderMinimum
        expr: sum by (job) (flotilla_partitions_under_minimum) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Partitions refuse writes with acks=all
          description: "Bring replicas back, or lower min.insync.replicas."

      - alert: FlotillaLogDirectoryFailed
        expr: flotilla_log_directories_failed + flotilla_log_directories_hanging > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A disk has failed or hangs
          description: "The broker log names the directory. Repair or replace the disk and restart the broker."

      - alert: FlotillaDiskFull
        expr: flotilla_log_directories_short_of_space > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A log directory refuses records for lack of space
          description: "Add space or brokers, or shorten retention."

      - alert: FlotillaBrokerDown
        # A pod that is pending or gone has no target, and so no `up`. The other brokers still count it, unless all targets are gone.
        expr: |
          up{job=~"flotilla.*"} == 0
          or max by (job) (flotilla_brokers_registered) > count by (job) (up)
          or (group by (job) (last_over_time(up{job=~"flotilla.*"}[1d])) unless on (job) up)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A broker does not answer scrapes, or has no scrape target
          description: "Start it, or read its log. flotilla broker list names it."

      - alert: FlotillaPartitionsAtMinimum
        expr: sum by (job) (flotilla_partitions_at_minimum) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: One more failure stops writes
          description: "Do not stop another broker until the replicas have caught up."

      - alert: FlotillaPartitionsUnderReplicated
        expr: sum by (job) (flotilla_partitions_under_replicated) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Replicas are out of sync
          description: "Look for a broker that is down or slow."

      - alert: FlotillaReplicasStopped
        expr: flotilla_replicas_stopped > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Replicas have stopped
          description: "The broker log names them and the cause."

      - alert: FlotillaCorruptionFound
        expr: increase(flotilla_log_damage_found_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: A broker found corrupt data in the last hour
          description: "It repairs the data from other replicas. Check the disk."

      - alert: FlotillaFrequentElections
        expr: sum by (job) (rate(flotilla_elections_won_total[5m])) > 0.1
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: Leaders keep changing
          description: "Unless brokers are being restarted or rebalanced, look for network loss, long pauses or overload."

      - alert: FlotillaDiskFilling
        # Past the balancer's default ceiling, or full within 12 hours at the pace of the last 6.
        expr: |
          flotilla_log_disk_used_ratio > 0.85
          or (flotilla_log_disk_used_ratio > 0.6 and predict_linear(flotilla_log_disk_used_ratio[6h], 12 * 3600) > 1)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: A log directory is running out of space
          description: "Add space or brokers, or shorten retention."

      - alert: FlotillaNoSpaceForRepair
        expr: max by (job) (flotilla_balancer_missing_bytes) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The other brokers lack the space to replace a broker
          description: "`flotilla cluster health` says how much is missing, and where."

      - alert: FlotillaSlowDisk
        expr: histogram_quantile(0.99, rate(flotilla_log_sync_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The 99th percentile of fdatasync is above 250 ms
          description: "Check the disk and its other users."

      - alert: FlotillaEventLoopDelayed
        expr: increase(flotilla_event_loop_delay_seconds_count[10m]) - ignoring (le) increase(flotilla_event_loop_delay_seconds_bucket{le="0.5"}[10m]) > 2
        labels: {severity: warning}
        annotations:
          summary: Event loops were repeatedly delayed by over 500 ms
          description: "Clients wait, and leaders may move. Search the broker's log for 'Event loop'; without such lines, clients only waited for their turns. If the loop used little CPU, check for CPU limits, long collections and slow disks."

      - alert: FlotillaClockSkew
        expr: flotilla_broker_unfit{reason="clock_skew"} > 0 or ignoring (reason) flotilla_clock_disagrees > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A broker's clock disagrees with its peers'
          description: "Correct the clock, and check NTP."

      - alert: FlotillaConsumerLag
        expr: max by (job, group, topic) (flotilla_group_lag_seconds{group!~".*[.]flotilla-redrive|console-consumer-.*"}) > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A group is more than 10 minutes behind
          description: "flotilla group explain names the cause. Delete the group if it is abandoned."

      - alert: FlotillaReaderLag
        # Brokers report a reader for a day after its last fetch. The series moves with the metadata's leadership, and the range bridges that.
        expr: max by (job, topic, user) (last_over_time(flotilla_reader_lag_seconds{regular="true"}[2m])) > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A reader without a group is more than 10 minutes behind
          description: "flotilla topic explain names the reader. If it has stopped for good, the alert ends a day after its last fetch."

      - alert: FlotillaGroupNeverSettles
        # This counter ignores periodic jobs, and the old members that a deployment replaces. A second deployment soon after ends within the 30 minutes.
        expr: sum by (job, group) (increase(flotilla_group_repeated_rebalances_total[15m])) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The members of a group keep leaving and joining
          description: "flotilla group explain names the client and the reason."

      - alert: FlotillaRecordsExpiredUnread
        expr: min by (job, group, topic) (flotilla_group_expired_age_seconds) < 3600
        labels: {severity: warning}
        annotations:
          summary: Retention deleted records that a group had not finished
          description: "Raise the topic's retention or set retention.hold.groups. Delete the group if it is abandoned."

      - alert: FlotillaTransactionStuck
        expr: flotilla_transaction_oldest_age_seconds > 1200
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A transaction has been open for more than 20 minutes
          description: "It blocks read_committed consumers. flotilla partition explain names its producer."

      - alert: FlotillaCoordinatorHeapFull
        expr: >-
          flotilla_group_coordinator_heap_bytes / flotilla_group_coordinator_heap_limit_bytes > 0.8
          or flotilla_transaction_coordinator_heap_bytes / flotilla_transaction_coordinator_heap_limit_bytes > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A broker will soon refuse new groups or transactional ids
          description: "Delete unused groups, let offsets and transactional ids expire sooner, or add heap."

      - alert: FlotillaCoordinatorCannotTakeOver
        expr: flotilla_coordinator_takeover_shortfall_bytes > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A broker would refuse new groups or transactional ids if another stopped
          description: "flotilla cluster health names the largest holders. Delete unused groups, shorten expiry times, or add heap."

      - alert: FlotillaMemoryPoolRefusing
        expr: increase(flotilla_memory_pool_refusals_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A broker refuses work because a memory pool is full
          description: "flotilla cluster health names the pool and the remedy."

      - alert: FlotillaOutOfDirectMemory
        expr: increase(flotilla_memory_direct_failures_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: A broker ran out of direct memory
          description: "It closes connections and delays replication. flotilla cluster health names the remedy."

      - alert: FlotillaCompactionBehind
        expr: flotilla_cleaner_lag_seconds > 3600
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Compaction has not caught up with a partition for more than an hour
          description: "The partition grows. Look for failed compactions in the broker log; if there are none, raise log.cleaner.threads or log.cleaner.io.max.bytes.per.second."

      - alert: FlotillaObjectStoreUnreachable
        expr: flotilla_remote_store_reachable == 0 and increase(flotilla_remote_write_errors_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A broker cannot use the object store
          description: "flotilla cluster health says why. Disks fill until the store is back."

      - alert: FlotillaUploadsBehind
        expr: flotilla_remote_upload_lag_seconds > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Records have waited more than 15 minutes for their upload
          description: "A restore would lack them. The broker log names the cause; if there is none, the store is too slow."

      - alert: FlotillaObjectsLost
        expr: flotilla_backup_lost_partitions > 0 or increase(flotilla_remote_lost_objects_total[1h]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The object store has lost saved objects
          description: "Check the bucket's lifecycle rules. flotilla cluster health names what the brokers could not save again."

      - alert: FlotillaBackupBehind
        # The lag moves to another broker with the leadership.
        expr: max by (job) (flotilla_backup_lag_seconds) > 900 or max by (job) (flotilla_backup_cut_age_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A change has waited more than 15 minutes for its backup
          description: "A restore would lack it. flotilla backup status says what is behind, and why."

      - alert: FlotillaMirrorStopped
        expr: sum by (job, link) (flotilla_mirror_partitions{state="stopped"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Mirror partitions have stopped copying
          description: "flotilla mirror status says why. Fail over, or delete the topic to copy it again."

      - alert: FlotillaMirrorSourceUnavailable
        expr: sum by (job, link) (flotilla_mirror_partitions{state="source_unavailable"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A mirror link cannot read from its source
          description: "flotilla mirror status says why. If the source is lost, fail over."

      - alert: FlotillaMirrorLag
        expr: max by (job, link) (flotilla_mirror_lag_seconds) > 300
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A mirror is more than 5 minutes behind
          description: "A failover would lose that much. Unless this is the first copy, resume the link or raise its rate."

      - alert: FlotillaMirrorReturnBehind
        expr: max by (job, link) (max_over_time(flotilla_mirror_return_behind[1m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Kafka falls behind during a trial, or the way back is blocked
          description: "flotilla mirror status says why. Restart flotilla mirror return --follow, or stay here with flotilla mirror end-trial."

      - alert: FlotillaMirrorCutMissing
        expr: max by (job, link) (max_over_time(flotilla_mirror_cut_missing[1m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A link reaches no new cut, so a failover gives up ever more transactions
          description: "flotilla mirror status names the partition or topic that it waits for."

      - alert: FlotillaRegistryFilling
        expr: max by (job) (flotilla_registry_used_percent) >= 80
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The schema registry is nearly full
          description: "At its limit, it refuses everyone's new schemas. flotilla cluster health names the limit and the largest subject."

      - alert: FlotillaTableDelayed
        expr: max by (job, topic) (flotilla_iceberg_delayed) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: An Iceberg table fails or lags
          description: "flotilla topic describe says why. Retention waits only up to iceberg.hold.ms and iceberg.hold.bytes."

      - alert: FlotillaTableGap
        expr: min by (job, topic) (flotilla_iceberg_gap_age_seconds) < 3600
        labels: {severity: warning}
        annotations:
          summary: Records were deleted before their Iceberg table got them
          description: "The table continues after the gap. The broker's log names the offsets."

      - alert: FlotillaCertificateExpires
        expr: (flotilla_tls_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A TLS certificate expires within 14 days
          description: "Replace the certificate."

      - alert: FlotillaStoreCredentialExpires
        expr: (flotilla_remote_credential_renewal_timestamp_seconds > 0) < time()
        labels: {severity: warning}
        annotations:
          summary: The object store's SAS expires soon
          description: "Give the brokers a new one, and restart them one at a time."

      - alert: FlotillaSeriesDropped
        expr: flotilla_metrics_dropped_series > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: Scrapes are incomplete
          description: "Raise metrics.max.series, or turn off metrics.per.partition.enable."
