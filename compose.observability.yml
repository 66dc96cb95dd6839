# Prometheus and Grafana beside the centers: docker compose -f docker-compose.yml -f compose.observability.yml up
services:
  center:
    environment:
      # Prometheus needs no token then. The centers are published on loopback only
      DISPATCH_MONITORING_OPEN: "true"

  prometheus:
    image: prom/prometheus:v3.16.0
    ports:
      - 127.0.0.1:9090:9090
    volumes:
      - ./deploy/observability/prometheus:/etc/prometheus:ro

  grafana:
    image: grafana/grafana:13.2.4
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_ADMIN_PASSWORD: ${DISPATCH_PASSWORD:?}
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/provisioning/dashboards/dispatch.json
    ports:
      - 127.0.0.1:3000:3000
    volumes:
      - ./deploy/observability/grafana:/etc/grafana/provisioning:ro
