# A three-node cluster. Run `docker compose up --build`, then connect clients to ports 7401, 7402 and 7403.
# `--profile monitoring` adds Prometheus on port 9090 and Grafana, with a dashboard, on port 3000.
x-node: &node
  image: counterfoil:latest
  user: "65532:65532"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  # Allows time to transfer leadership before the node stops.
  stop_grace_period: 20s
  # A node is healthy if it can serve requests, which requires a leader and a quorum. Compose does not restart unhealthy
  # containers. With an orchestrator that does, such as Swarm, add "--alive", so that a node keeps running while it
  # waits for the others.
  healthcheck:
    test: ["CMD", "/counterfoil", "ctl", "--endpoint", "127.0.0.1:7400", "cluster", "status"]
    interval: 5s
    timeout: 3s
    retries: 5
    # Allows time for the other nodes to start.
    start_period: 60s

services:
  node1:
    <<: *node
    # Only node1 builds the shared image, because concurrent builds of the same tag fail.
    build: .
    hostname: node1
    ports: ["127.0.0.1:7401:7400"]
    volumes: ["node1:/data", "./config/compose/node1.toml:/etc/counterfoil/node.toml:ro"]
  node2:
    <<: *node
    pull_policy: never
    hostname: node2
    ports: ["127.0.0.1:7402:7400"]
    volumes: ["node2:/data", "./config/compose/node2.toml:/etc/counterfoil/node.toml:ro"]
  node3:
    <<: *node
    pull_policy: never
    hostname: node3
    ports: ["127.0.0.1:7403:7400"]
    volumes: ["node3:/data", "./config/compose/node3.toml:/etc/counterfoil/node.toml:ro"]

  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [monitoring]
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./config/compose/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./config/prometheus:/etc/prometheus/rules:ro
      - prometheus:/prometheus
  grafana:
    image: grafana/grafana:12.1.0
    profiles: [monitoring]
    restart: unless-stopped
    ports: ["127.0.0.1:3000:3000"]
    environment:
      # Anonymous, read-only access for anyone who can reach the port.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/counterfoil.json
    volumes:
      - ./config/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./config/grafana/counterfoil.json:/var/lib/grafana/dashboards/counterfoil.json:ro

volumes:
  prometheus:
  node1:
  node2:
  node3:
