# Alerts for Prometheus. Add this file to `rule_files`, and scrape each cluster in a job of its own,
# with one gateway for each agent. Test changes with `promtool test rules serf.rules.test.yml`.
groups:
  - name: serf
    rules:
      # Every agent sees the same failure, so the views are not added. An agent that is not ready
      # shows an old list, and is left out.
      - alert: SerfMemberFailed
        expr: |
          max by (job) (serf_members{status="failed"} unless on (job, instance) serf_agent_ready == 0) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Failed members in {{ $labels.job }}: {{ $value }}"
          description: "`serf members -status=failed` names them. If one is gone for good, run `serf force-leave NAME`."

      # More agents answer than one of them sees alive. Or, for when Prometheus reaches only one
      # side, an agent has seen many members fail together.
      - alert: SerfPartition
        expr: |
          count by (job) (serf_agent_up == 1)
            > min by (job) (serf_members{status="alive"} and on (job, instance) serf_agent_up == 1)
          or
          count by (job) (
            reports_partition_detected > reports_partition_healed
              and on (job, instance) serf_members{status="failed"} > 1
          )
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The cluster {{ $labels.job }} is split"
          description: "Run `serf doctor` on each side."

      - alert: SerfServiceUnusable
        expr: |
          max by (job, service) (
            sum by (job, instance, service) (serf_service_instances{state=~"passing|warning"})
              unless on (job, instance) serf_agent_ready == 0
          ) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The service {{ $labels.service }} has no usable instance"
          description: "`serf services NAME` shows each instance, and what its check says."

      # Standbys count as critical, but are so on purpose.
      - alert: SerfInstanceCritical
        expr: |
          max by (job, service) (
            serf_service_instances{state="critical"}
              - on (job, instance, service) serf_service_withheld_instances{reason="standby"}
              unless on (job, instance) serf_agent_ready == 0
          ) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Critical instances of {{ $labels.service }}: {{ $value }}"
          description: "`serf doctor` names the earliest failure first."

      # When both of two instances are active, none stands by. So yesterday's standbys count too.
      - alert: SerfSeveralActive
        expr: |
          max by (job, service) (
            sum by (job, instance, service) (serf_service_instances{state=~"passing|warning"})
              unless on (job, instance) serf_agent_ready == 0
          ) > 1
          and on (job, service) max_over_time(serf_service_withheld_instances{reason="standby"}[1d]) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The service {{ $labels.service }} has standbys, and {{ $value }} active instances"
          description: "Writes may go to each of them. `serf services NAME` names them."

      - alert: SerfOldDrain
        expr: max by (job, service) (serf_service_instances{state="draining"}) > 0
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "The service {{ $labels.service }} has had a drained instance for a day"
          description: "`serf services NAME` shows since when, and why. `serf drain -off` ends it."

      # The metric exists only with HTTPS. Lower the limit for certificates that live only for days.
      - alert: SerfCertificateExpires
        expr: serf_http_certificate_remaining_seconds < 7 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within a week, or has expired"
          description: "Renew its file. The gateway takes the new one without a reload."

      - alert: SerfEventsLost
        expr: increase(serf_lost_events[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has lost user events"
          description: "Its log says how many, and why. Send again what this member must have."

      # After `ready_timeout` an agent that has met nobody is ready, but its list is not complete.
      - alert: SerfAgentNotReady
        expr: serf_agent_ready == 0 or serf_agent_in_doubt == 1 or serf_catalogue_complete == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The list of {{ $labels.instance }} is not complete"
          description: "/v1/status or serf services there says why."

      # After a restart of the whole site, a machine that stays dead is in no list of members.
      - alert: SerfMemberMissing
        expr: serf_members_missing > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has had missing members since its start"
          description: "/v1/status there names them. Start them, or run serf force-leave."

      # A gateway that has died has no metrics. Prometheus' own `up` tells of it.
      - alert: SerfAgentDown
        expr: up == 0 and on (job, instance) last_over_time(serf_agent_up[1d])
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: "Check that the agent, or `serf ui`, runs there, and that the token is right."
