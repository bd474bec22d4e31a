scrape_configs:
  # Scrape the metrics port of every alive member that runs the "web" service. Critical and drained
  # instances are included, because their metrics help with diagnosis.
  - job_name: web
    http_sd_configs:
      - url: http://127.0.0.1:8373/v1/prometheus-targets?service=web&port=9100
        refresh_interval: 10s
        authorization: { type: Bearer, credentials_file: /etc/prometheus/serf-read-token }
    relabel_configs:
      - source_labels: [__meta_serf_node]
        target_label: instance

  # Scrape Serf's own cluster metrics.
  - job_name: serf
    authorization: { credentials_file: /etc/prometheus/serf-read-token }
    static_configs:
      - targets: ["127.0.0.1:8373"]
