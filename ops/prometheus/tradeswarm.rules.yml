# What a desk cannot say of itself, and its own alerts, for who has an Alertmanager already. Each alert names the page
# that says what to do, from the project's root.
groups:
  - name: tradeswarm
    rules:
      - record: tradeswarm:fill_ratio:rate5m
        expr: >-
          sum by (desk, strategy) (rate(tradeswarm_filled_lots_total[5m]))
          / sum by (desk, strategy) (rate(tradeswarm_ordered_lots_total[5m]) > 0)
      - record: tradeswarm:denied_share:rate5m
        expr: >-
          sum by (desk, strategy) (rate(tradeswarm_denials_total[5m]))
          / sum by (desk, strategy) (rate(tradeswarm_intents_total[5m]) > 0)
      - record: tradeswarm:stage_seconds:p99
        expr: histogram_quantile(0.99, sum by (desk, stage, le) (rate(tradeswarm_stage_seconds_bucket[5m])))

      - alert: DeskDown
        expr: up{job="tradeswarm"} == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "The desk at {{ $labels.instance }} does not answer"
          runbook: docs/runbooks/desk-down.md
      - alert: DeskAlert
        expr: tradeswarm_alerts_active > 0
        annotations:
          summary: "{{ $labels.alert }} on the desk {{ $labels.desk }}"
          runbook: "{{ $labels.runbook }}"
      - alert: RedundancyLost
        expr: tradeswarm_pair_up == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "No host could take over the desk {{ $labels.desk }}: its {{ $labels.part }} has failed"
          runbook: docs/runbooks/redundancy-lost.md
      - alert: DeskSlow
        expr: >-
          tradeswarm:stage_seconds:p99{stage=~"ingest|risk"} > 0.001
          or tradeswarm:stage_seconds:p99{stage="signal"} > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "One order in a hundred takes the desk {{ $labels.desk }} too long in the stage {{ $labels.stage }}"
          runbook: docs/runbooks/desk-slow.md
      - alert: DeskDeniesMost
        expr: tradeswarm:denied_share:rate5m > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Most of what {{ $labels.strategy }} wants is denied on the desk {{ $labels.desk }}"
          runbook: docs/runbooks/desk-denies-most.md
      - alert: AlertsNotTold
        expr: increase(tradeswarm_notifications_total{outcome!="delivered"}[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "Alerts do not reach people by {{ $labels.channel }}"
          runbook: docs/runbooks/alerts-not-told.md
