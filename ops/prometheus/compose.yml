# Scrapes both hosts of the desk in compose.yaml.
global:
  scrape_interval: 5s
  evaluation_interval: 5s
rule_files:
  - tradeswarm.rules.yml
scrape_configs:
  - job_name: tradeswarm
    static_configs:
      - targets: ["desk:9464", "standby:9464"]
