# Runs three nodes, PostgreSQL and a monitoring stack on one machine:
#   SIGNALBOX_ADMIN_KEY=$(openssl rand -hex 24) SIGNALBOX_DB_PASSWORD=$(openssl rand -hex 24) \
#     docker compose -f deploy/compose.yaml up --build
# The nodes listen on ports 8080, 8081 and 8082, Grafana on 3000 (admin, admin) and Prometheus on 9090. The collector
# accepts OTLP from your applications and agents on 4317 (gRPC) and 4318 (HTTP). All ports are published on loopback
# only. Add "-f deploy/compose.connectors.yaml" to accept connectors.
# Provider keys are taken from your shell. GATEWAY_CONFIG_DIR names a directory with your own signalbox.conf.
name: signalbox

x-node: &node
  image: signalbox:latest
  build:
    context: ..
    dockerfile: deploy/Containerfile
  entrypoint:
    - sh
    - -ec
    - |
      : "$${SIGNALBOX_CLUSTER_DISCOVERY_SECRET:=$$(cat /keys/cluster.secret)}"
      export SIGNALBOX_CLUSTER_DISCOVERY_SECRET
      exec /opt/signalbox/signalbox server run "$$@"
    - node
  command: ["--config", "/etc/signalbox/signalbox.conf"]
  restart: unless-stopped
  read_only: true
  # Docker mounts a tmpfs with noexec by default, but the embedding model loads its native libraries from /tmp.
  tmpfs: ["/tmp:exec"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 165s
  # The heap may use 70% of this limit. Without a limit, each node would size its heap for the whole machine.
  mem_limit: 2g
  depends_on:
    postgres: { condition: service_started }
    keys: { condition: service_completed_successfully }
    defaults: { condition: service_completed_successfully }

x-environment: &environment
  SIGNALBOX_DB_URL: jdbc:postgresql://postgres:5432/signalbox
  SIGNALBOX_DATABASE_USER: signalbox
  SIGNALBOX_DATABASE_PASSWORD: ${SIGNALBOX_DB_PASSWORD:?choose a password for the database}
  SIGNALBOX_ADMIN_KEY: ${SIGNALBOX_ADMIN_KEY:?choose an admin key of at least 20 characters}
  # Metrics need no key, because only this machine and the other containers can reach the nodes.
  SIGNALBOX_HTTP_OPEN_METRICS: "true"
  OTEL_EXPORTER_OTLP_ENDPOINT: http://collector:4318
  SIGNALBOX_RUNTIME_ERASURE_KEY_FILE: /keys/content.key
  SIGNALBOX_CLUSTER_PORT: "25520"
  SIGNALBOX_CLUSTER_BIND_HOST: 0.0.0.0
  # A variable without a value is passed on from your shell or from --env-file. If it is not set there, it stays unset.
  OPENAI_API_KEY:
  OPENAI_BASE_URL:
  ANTHROPIC_API_KEY:
  ANTHROPIC_BASE_URL:
  AZURE_OPENAI_API_KEY:
  AZURE_OPENAI_ENDPOINT:
  GEMINI_API_KEY:
  VERTEX_API_KEY:
  AWS_BEARER_TOKEN_BEDROCK:
  MISTRAL_API_KEY:
  OLLAMA_API_KEY:
  OLLAMA_BASE_URL:
  SIGNALBOX_JAVA_OPTS:

# A relative path is resolved from the directory of this file. User 10001 must be able to read the files.
x-config: &config "${GATEWAY_CONFIG_DIR:-./config}:/etc/signalbox:ro"

services:
  postgres:
    image: docker.io/library/postgres:18
    restart: unless-stopped
    environment:
      POSTGRES_DB: signalbox
      POSTGRES_USER: signalbox
      POSTGRES_PASSWORD: ${SIGNALBOX_DB_PASSWORD:?choose a password for the database}
    volumes: ["postgres:/var/lib/postgresql"]
    healthcheck:
      test: ["CMD", "pg_isready", "-U", "signalbox"]
      interval: 5s
      timeout: 3s
      retries: 5

  # Generates the master encryption key and the secret for TLS between the nodes once. All nodes share them. Back up the
  # master key: content is unreadable without it.
  keys:
    image: docker.io/library/postgres:18
    environment:
      PGHOST: postgres
      PGUSER: signalbox
      PGPASSWORD: ${SIGNALBOX_DB_PASSWORD:?choose a password for the database}
    entrypoint:
      - sh
      - -ec
      - |
        cd /keys
        # An installation is new if it has neither a master key nor a table.
        if [ ! -s content.key ]; then
          until pg_isready --quiet; do sleep 1; done
          tables=$$(psql -At -c 'select count(*) from pg_stat_user_tables')
          if [ "$$tables" = 0 ]; then mkdir -p -m 777 pending && touch pending/defaults; fi
        fi
        for file in content.key cluster.secret; do
          test -s $$file && continue
          head -c 32 /dev/urandom | od -An -vtx1 | tr -d ' \n' > new
          chmod 444 new
          mv new $$file
        done
    volumes: ["keys:/keys"]
    depends_on:
      postgres: { condition: service_started }

  # Turns on the safe defaults of a new installation, with a node that nothing else can reach. An existing installation
  # keeps its defaults (docs/administration/safe-defaults.md).
  defaults:
    <<: *node
    restart: "no"
    healthcheck: { disable: true }
    environment:
      <<: *environment
      SIGNALBOX_HTTP_HOST: 127.0.0.1
      SIGNALBOX_CLUSTER_BIND_HOST: 127.0.0.1
      SIGNALBOX_CLUSTER_HOST: 127.0.0.1
    entrypoint:
      - sh
      - -ec
      - |
        test -e /keys/pending/defaults || exit 0
        /opt/signalbox/signalbox server start "$$@"
        trap '/opt/signalbox/signalbox server stop' EXIT
        SIGNALBOX_KEY=$$SIGNALBOX_ADMIN_KEY /opt/signalbox/signalbox server defaults 0.7 --yes
        rm /keys/pending/defaults
      - defaults
    volumes: ["node1:/data", "keys:/keys", *config]
    depends_on:
      keys: { condition: service_completed_successfully }

  node1:
    <<: *node
    environment:
      <<: *environment
      SIGNALBOX_CLUSTER_HOST: node1
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["node1:/data", "keys:/keys:ro", *config]

  node2:
    <<: *node
    environment:
      <<: *environment
      SIGNALBOX_CLUSTER_HOST: node2
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["node2:/data", "keys:/keys:ro", *config]

  node3:
    <<: *node
    environment:
      <<: *environment
      SIGNALBOX_CLUSTER_HOST: node3
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["node3:/data", "keys:/keys:ro", *config]

  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    restart: unless-stopped
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus", "--web.enable-otlp-receiver"]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./monitoring/prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ./monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus:/prometheus

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./monitoring/grafana/datasource.yaml:/etc/grafana/provisioning/datasources/signalbox.yaml:ro
      - ./monitoring/grafana/dashboards.yaml:/etc/grafana/provisioning/dashboards/signalbox.yaml:ro
      - ./monitoring/dashboard.json:/var/lib/grafana/dashboards/signalbox.json:ro

  collector:
    image: docker.io/otel/opentelemetry-collector-contrib:0.130.0
    restart: unless-stopped
    ports: ["127.0.0.1:4317:4317", "127.0.0.1:4318:4318"]
    volumes: ["./monitoring/collector.yaml:/etc/otelcol-contrib/config.yaml:ro"]

volumes:
  postgres: {}
  keys: {}
  prometheus: {}
  node1: {}
  node2: {}
  node3: {}
