# An example for Prometheus. List every node, dedicated controllers included, with the address of
# its metrics.listener.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: faultline
    static_configs:
      - targets: ["kafka1:9404", "kafka2:9404", "kafka3:9404"]
