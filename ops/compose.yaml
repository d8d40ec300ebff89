# A desk with a standby in a simulated market: docker compose -f ops/compose.yaml up
# The default secrets are for trying it out. See docs/live/deployment.md.
# Each start trades the scenario and code that the desk has kept, and says if your files differ. To trade an edit, run
#   docker compose -f ops/compose.yaml exec SERVICE tradeswarm adopt /app/scenarios/desk/paper.yaml
# for the services standby and desk, and restart them in that order.
name: tradeswarm

x-tradeswarm: &tradeswarm
  build: { context: .., dockerfile: ops/Dockerfile }
  init: true
  restart: unless-stopped
  stop_grace_period: 30s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-desk: &desk
  <<: *tradeswarm
  environment:
    TRADESWARM_KEY: ${TRADESWARM_KEY:-f70d0fd9d792f662c0c65a5b69bf9c8b}
    TRADESWARM_PAIR_SECRET: ${TRADESWARM_PAIR_SECRET:-a-demo-secret-that-everybody-knows}
    TRADESWARM_LEASE: redis://:${REDIS_PASSWORD:-demo}@lease:6379
    TRADESWARM_BUS: nats://desk:${NATS_PASSWORD:-demo}@broker:4222
  expose: ["4710", "9464"]
  healthcheck:
    test: [CMD, node, -e, "fetch('http://127.0.0.1:9464/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
    interval: 10s
    start_period: 1m

services:
  market:
    <<: *tradeswarm
    # Without --quiet it would log the desk's key.
    command: serve /app/scenarios/desk/paper.yaml --listen 0.0.0.0:4700 --quiet
    environment:
      TRADESWARM_SECRET: ${TRADESWARM_SECRET:-demo}
    expose: ["4700"]
    volumes: ["market:/data"]

  desk:
    <<: *desk
    command: >-
      live /app/scenarios/desk/paper.yaml --confirm=alpha --venue market:4700 --kept-code
      --listen 0.0.0.0:4710 --peer standby:4710 --metrics 0.0.0.0:9464 --no-dashboard
    volumes: ["desk:/data"]
    depends_on: [market, lease, broker]

  standby:
    <<: *desk
    command: >-
      live /app/scenarios/desk/paper.yaml --confirm=alpha --venue market:4700 --kept-code --standby
      --listen 0.0.0.0:4710 --peer desk:4710 --metrics 0.0.0.0:9464 --no-dashboard
    volumes: ["standby:/data"]
    # So that it stops first, and does not take over during a shutdown.
    depends_on: [desk]

  desk-watcher: &watcher
    <<: *tradeswarm
    command: watch --desk desks/alpha --hangs-after 10s
    volumes: ["desk:/data"]

  standby-watcher:
    <<: *watcher
    volumes: ["standby:/data"]

  lease:
    image: redis:7.2-alpine
    command: redis-server --bind 0.0.0.0 --port 6379 --save "" --requirepass ${REDIS_PASSWORD:-demo}
    expose: ["6379"]
    restart: unless-stopped

  broker:
    image: nats:2.10-alpine
    command: nats-server --addr 0.0.0.0 --port 4222 --user desk --pass ${NATS_PASSWORD:-demo} --jetstream --store_dir /signals
    volumes: ["broker:/signals"]
    expose: ["4222"]
    restart: unless-stopped

  prometheus:
    image: prom/prometheus:v3.5.0
    entrypoint: [prometheus]
    command: --config.file=/etc/prometheus/compose.yml --storage.tsdb.path=/prometheus --web.listen-address=0.0.0.0:9090
    expose: ["9090"]
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]
    restart: unless-stopped

  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/dashboards/desk.json
    ports: ["127.0.0.1:3000:3000"]
    volumes: ["./grafana:/etc/dashboards:ro", "./grafana/provisioning:/etc/grafana/provisioning:ro"]
    restart: unless-stopped

volumes:
  market:
  desk:
  standby:
  broker:
  prometheus:
