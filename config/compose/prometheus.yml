# Prometheus for the cluster in docker-compose.yml. Use one job per cluster: the alert rules group by job.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files: [/etc/prometheus/rules/*.yml]
scrape_configs:
  - job_name: counterfoil
    static_configs:
      - targets: [node1:7600, node2:7600, node3:7600]
