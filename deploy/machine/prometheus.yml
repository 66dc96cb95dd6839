# Scrapes all three centers through WireGuard: /etc/prometheus/prometheus.yml. See docs/center/production.md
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
    metrics_path: /actuator/prometheus
    authorization: { credentials_file: token }
    static_configs: [{ targets: ["10.49.0.1:4900", "10.49.0.2:4900", "10.49.0.3:4900"] }]
