apiVersion: 1
providers:
  - { name: tradeswarm, type: file, options: { path: /etc/dashboards } }
