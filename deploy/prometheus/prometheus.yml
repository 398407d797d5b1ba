# Scrapes the brokers of ../compose.yaml.
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: flotilla
    authorization:
      credentials_file: /etc/flotilla-metrics-token
    static_configs:
      - targets: ["broker-1:9644", "broker-2:9644", "broker-3:9644"]
