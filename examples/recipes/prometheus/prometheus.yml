scrape_configs:
  # The servers: every living member with the service web, on its port for metrics. Those that are
  # critical or drained stay, since their metrics say why.
  - job_name: web
    http_sd_configs:
      - url: http://127.0.0.1:8373/v1/prometheus-targets?service=web&port=9100
        refresh_interval: 10s
        authorization: { type: Bearer, credentials_file: /etc/prometheus/serf-read-token }
    relabel_configs:
      - source_labels: [__meta_serf_node]
        target_label: instance

  # The cluster itself.
  - job_name: serf
    authorization: { credentials_file: /etc/prometheus/serf-read-token }
    static_configs:
      - targets: ["127.0.0.1:8373"]
