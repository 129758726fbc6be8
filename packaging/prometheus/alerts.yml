# Alerts for Faultline clusters. Each cluster is one job of Prometheus, whose name begins with
# "faultline". docs/guides/servers/monitor.md explains them, and tests/interop/test_prometheus.py
# makes each of them fire.
groups:
  - name: faultline
    rules:
      - alert: KafkaOfflinePartitions
        expr: sum by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions have no leader"
          description: "Clients can neither read nor write them. `faultline health` names the brokers to bring back."

      - alert: KafkaUnderMinIsrPartitions
        expr: kafka_server_replicamanager_underminisrpartitioncount > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} are below min.insync.replicas"
          description: "Writes with acks=all are refused. `faultline health` names the brokers to bring back."

      - alert: KafkaUnderReplicatedPartitions
        expr: kafka_server_replicamanager_underreplicatedpartitions > 0
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions led by {{ $labels.instance }} lack in-sync replicas"
          description: "Stop no other broker until they have caught up. A restart of a broker can raise this alert too."

      - alert: KafkaNotOneController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount) != 1
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "The cluster has {{ $value }} active controllers"
          description: "Without one, nothing fails over. A majority of the controllers must run, and reach each other."

      - alert: KafkaOtherHistory
        expr: faultline_quorum_other_history_nodes > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has met {{ $value }} nodes of another history"
          description: "Nodes were emptied, formatted again or restored. `faultline health` says which, and what to do."

      - alert: KafkaDiskNearlyFull
        expr: faultline_disk_free_bytes / faultline_disk_total_bytes < 0.15
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.directory }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} free"
          description: "Lower the retention of large topics, move replicas, or add space. A full disk refuses writes."

      - alert: KafkaDiskFull
        expr: faultline_disk_full > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.directory }} of {{ $labels.instance }} refuses writes for lack of space"
          description: "Free more space than disk.reserve.bytes keeps, and check the volume's quota. Writes resume by themselves."

      - alert: KafkaLimitFull
        expr: faultline_limit_full > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has reached its limit {{ $labels.limit }}"
          description: "New producers, groups, transactions or sessions are refused. `faultline health` says what to do."

      - alert: KafkaWritesRefused
        expr: increase(faultline_limit_refusals_total[10m]) > 0
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "The limit {{ $labels.limit }} of {{ $labels.instance }} has refused writes in the last 10 minutes"
          description: "The server's log names the partition, group, transactional id or session."

      - alert: KafkaRepairFailed
        expr: faultline_unrepaired_replicas > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} have damaged records that could not be repaired"
          description: "Readers cannot pass them there. `faultline health` names the partitions and the fix."

      - alert: KafkaShareGroupStopped
        expr: faultline_share_stopped_partitions > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "Share groups cannot finish the records of {{ $value }} partitions led by {{ $labels.instance }}"
          description: "Their dead letters or their state cannot be written. `faultline health` names the groups and the cause."

      - alert: KafkaUncleanElection
        expr: increase(kafka_controller_controllerstats_uncleanleaderelections_total[5m]) > 0
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "A replica that may lack acknowledged records became a leader in the last 5 minutes"
          description: "`faultline health` names the partitions. Check whether producers have to send records again."

      - alert: ZooKeeperTreeFull
        expr: faultline_zookeeper_tree_full > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "The tree of {{ $labels.instance }} has reached maxTreeBytes"
          description: "Creates, setData and setACL fail with QuotaExceeded. Delete znodes, or raise the limit."

      - alert: KafkaOfflineLogDirectory
        expr: kafka_log_logmanager_offlinelogdirectorycount > 0
        for: 10s
        labels:
          severity: critical
        annotations:
          summary: "A data directory of {{ $labels.instance }} has failed"
          description: "Repair or replace the disk, and restart the broker."

      - alert: KafkaBrokerGone
        expr: up{job=~"faultline.*"} == 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: "The process is down, is still recovering its logs, or cannot be reached."

      - alert: KafkaConsumerLag
        expr: kafka_consumergroup_lag > 1000
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.consumergroup }} is {{ $value }} records behind in {{ $labels.topic }}-{{ $labels.partition }}"
          description: "Its consumers are slow or have stopped. `faultline group describe` shows its members."

      - alert: KafkaCertificateExpires
        expr: faultline_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 10s
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires within 30 days"
          description: "Replace it before then, or clients and other nodes cannot connect."
