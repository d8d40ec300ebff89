# promtool test rules ops/prometheus/tradeswarm.tests.yml
rule_files:
  - tradeswarm.rules.yml
evaluation_interval: 5s
tests:
  - name: a desk that does not answer
    interval: 5s
    input_series:
      - series: 'up{job="tradeswarm", instance="127.0.0.1:9464"}'
        values: "1x3 0x10"
    alert_rule_test:
      - eval_time: 30s
        alertname: DeskDown
        exp_alerts: []
      - eval_time: 40s
        alertname: DeskDown
        exp_alerts:
          - exp_labels: { severity: critical, job: tradeswarm, instance: "127.0.0.1:9464" }
            exp_annotations:
              summary: "The desk at 127.0.0.1:9464 does not answer"
              runbook: docs/runbooks/desk-down.md

  - name: an alert of the desk's own bears its page and severity
    interval: 5s
    input_series:
      - series: >-
          tradeswarm_alerts_active{desk="alpha", alert="venueSilent", severity="critical", runbook="docs/runbooks/venue-silent.md"}
        values: "_ _ 1 1"
    alert_rule_test:
      - eval_time: 5s
        alertname: DeskAlert
        exp_alerts: []
      - eval_time: 10s
        alertname: DeskAlert
        exp_alerts:
          - exp_labels:
              desk: alpha
              alert: venueSilent
              severity: critical
              runbook: docs/runbooks/venue-silent.md
            exp_annotations:
              summary: venueSilent on the desk alpha
              runbook: docs/runbooks/venue-silent.md

  - name: a strategy of which most is denied, and its fill ratio
    interval: 1m
    input_series:
      - series: 'tradeswarm_intents_total{desk="alpha", strategy="trends", outcome="denied"}'
        values: "0+60x30"
      - series: 'tradeswarm_intents_total{desk="alpha", strategy="trends", outcome="placed"}'
        values: "0+40x30"
      - series: 'tradeswarm_denials_total{desk="alpha", strategy="trends", reason="position"}'
        values: "0+60x30"
      - series: 'tradeswarm_ordered_lots_total{desk="alpha", strategy="trends"}'
        values: "0+400x30"
      - series: 'tradeswarm_filled_lots_total{desk="alpha", strategy="trends"}'
        values: "0+100x30"
    promql_expr_test:
      - expr: tradeswarm:fill_ratio:rate5m
        eval_time: 20m
        exp_samples:
          - labels: 'tradeswarm:fill_ratio:rate5m{desk="alpha", strategy="trends"}'
            value: 0.25
      - expr: tradeswarm:denied_share:rate5m
        eval_time: 20m
        exp_samples:
          - labels: 'tradeswarm:denied_share:rate5m{desk="alpha", strategy="trends"}'
            value: 0.6
    alert_rule_test:
      - eval_time: 20m
        alertname: DeskDeniesMost
        exp_alerts:
          - exp_labels: { severity: warning, desk: alpha, strategy: trends }
            exp_annotations:
              summary: Most of what trends wants is denied on the desk alpha
              runbook: docs/runbooks/desk-denies-most.md

  - name: a stage in which one order in ten takes 2 ms
    interval: 1m
    input_series:
      - series: 'tradeswarm_stage_seconds_bucket{desk="alpha", stage="risk", le="0.001"}'
        values: "0+90x20"
      - series: 'tradeswarm_stage_seconds_bucket{desk="alpha", stage="risk", le="0.002"}'
        values: "0+100x20"
      - series: 'tradeswarm_stage_seconds_bucket{desk="alpha", stage="risk", le="+Inf"}'
        values: "0+100x20"
    alert_rule_test:
      - eval_time: 15m
        alertname: DeskSlow
        exp_alerts:
          - exp_labels: { severity: warning, desk: alpha, stage: risk }
            exp_annotations:
              summary: One order in a hundred takes the desk alpha too long in the stage risk
              runbook: docs/runbooks/desk-slow.md

  - name: a webhook that does not answer
    interval: 1m
    input_series:
      - series: 'tradeswarm_notifications_total{channel="webhook", outcome="delivered"}'
        values: "0+1x10"
      - series: 'tradeswarm_notifications_total{channel="webhook", outcome="failed"}'
        values: "0x5 1x5"
    alert_rule_test:
      - eval_time: 4m
        alertname: AlertsNotTold
        exp_alerts: []
      - eval_time: 8m
        alertname: AlertsNotTold
        exp_alerts:
          - exp_labels: { severity: critical, channel: webhook, outcome: failed }
            exp_annotations:
              summary: Alerts do not reach people by webhook
              runbook: docs/runbooks/alerts-not-told.md

  - name: a lease that cannot be renewed
    interval: 1m
    input_series:
      - series: 'tradeswarm_pair_up{desk="alpha", part="standby"}'
        values: "1x10"
      - series: 'tradeswarm_pair_up{desk="alpha", part="keeper"}'
        values: "1x4 0x5"
    alert_rule_test:
      - eval_time: 5m
        alertname: RedundancyLost
        exp_alerts: []
      - eval_time: 8m
        alertname: RedundancyLost
        exp_alerts:
          - exp_labels: { severity: critical, desk: alpha, part: keeper }
            exp_annotations:
              summary: "No host could take over the desk alpha: its keeper has failed"
              runbook: docs/runbooks/redundancy-lost.md
