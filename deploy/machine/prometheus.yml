# Scrapes all three centers: /etc/prometheus/prometheus.yml. See docs/center/production.md
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

alerting:
  alertmanagers:
    # Your Alertmanager, such as alertmanager.example:9093
    - static_configs: [{ targets: [] }]

scrape_configs:
  - job_name: dispatch
    scheme: https
    tls_config: { ca_file: /etc/machines.pem }
    metrics_path: /actuator/prometheus
    authorization: { credentials_file: token }
    static_configs: [{ targets: ["machine1.internal:4900", "machine2.internal:4900", "machine3.internal:4900"] }]
