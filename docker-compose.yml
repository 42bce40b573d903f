# A three-node cluster with backups. Run `docker compose up --build`, then connect clients to ports 7401, 7402 and 7403, and
# open the console at http://127.0.0.1:7701. docs/getting-started/compose.md describes the profiles: demo, fix, export and monitoring.
x-container: &container
  image: counterfoil:latest
  user: "65532:65532"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped

x-settings: &settings
  # A restored cluster needs a new name.
  COUNTERFOIL_CLUSTER_NAME: ${CLUSTER_NAME:-compose}

x-client-settings: &client-settings
  COUNTERFOIL_ENDPOINT: node1:7400,node2:7400,node3:7400

x-client: &client
  <<: *container
  pull_policy: never
  depends_on: [node1, node2, node3]
  stop_grace_period: 15s

x-node: &node
  <<: *container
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
    environment: {<<: *settings, COUNTERFOIL_NODE_HOST: node1}
    ports: ["127.0.0.1:7401:7400", "127.0.0.1:7701:7700"]
    volumes: ["node1:/data", "backups:/backups", "./config/compose/node.toml:/etc/counterfoil/node.toml:ro"]
  node2:
    <<: *node
    pull_policy: never
    hostname: node2
    environment: {<<: *settings, COUNTERFOIL_NODE_HOST: node2}
    ports: ["127.0.0.1:7402:7400", "127.0.0.1:7702:7700"]
    volumes: ["node2:/data", "backups:/backups", "./config/compose/node.toml:/etc/counterfoil/node.toml:ro"]
  node3:
    <<: *node
    pull_policy: never
    hostname: node3
    environment: {<<: *settings, COUNTERFOIL_NODE_HOST: node3}
    ports: ["127.0.0.1:7403:7400", "127.0.0.1:7703:7700"]
    volumes: ["node3:/data", "backups:/backups", "./config/compose/node.toml:/etc/counterfoil/node.toml:ro"]

  demo:
    <<: *client
    profiles: [demo, fix]
    # It exits if the ledger has other data.
    restart: on-failure:3
    command: [demo, --traders, --timeout, 2m]
    environment: *client-settings
  fix:
    <<: *client
    profiles: [fix]
    command: [fix, --config, /etc/counterfoil/fix.toml]
    ports: ["127.0.0.1:9878:9878"]
    volumes: ["fix:/data", "./config/compose/fix.toml:/etc/counterfoil/fix.toml:ro"]

  export:
    <<: *client
    profiles: [export]
    command: [export, postgres, --to, "postgresql://counterfoil@postgres/counterfoil?sslmode=disable"]
    environment: {<<: *client-settings, PGPASSWORD: counterfoil}
  postgres:
    image: postgres:17
    profiles: [export]
    restart: unless-stopped
    ports: ["127.0.0.1:5433:5432"]
    environment: {POSTGRES_USER: counterfoil, POSTGRES_PASSWORD: counterfoil}
    volumes: ["postgres:/var/lib/postgresql/data"]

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
  backups:
  fix:
  postgres:
