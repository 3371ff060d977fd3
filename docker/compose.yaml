# Runs a five-node cluster on one machine: docker compose -f docker/compose.yaml up --build
# The nodes serve HTTP at 127.0.0.1:8081 to 8085. Add --profile monitoring to also run Prometheus (port 9090) and
# Grafana (port 3000).
name: aitta

x-node: &node
  image: aitta
  build:
    context: ..
    dockerfile: docker/Dockerfile
  deploy: { resources: { limits: { memory: 1536m } } }
  # Restart a node that crashes. A node that has left the cluster exits with code 0 and is not restarted.
  restart: on-failure
  # A node needs up to 10 seconds to shut down gracefully.
  stop_grace_period: 15s

x-environment: &environment
  AITTA_BIND: "0.0.0.0"
  AITTA_SEEDS: "n1:7600,n2:7600,n3:7600"
  # This demo needs no credentials, because the Compose network is private and ports are published only on loopback. On
  # any other network, set AITTA_SECRET_FILE and AITTA_TOKENS_FILE instead.
  AITTA_INSECURE: "true"

# The three seed nodes form the cluster. The other two nodes join once the seeds are ready.
x-joins-later: &joins-later
  n1: { condition: service_healthy }
  n2: { condition: service_healthy }
  n3: { condition: service_healthy }

services:
  n1:
    <<: *node
    environment: { <<: *environment, AITTA_NODE_ID: n1, AITTA_HOST: n1 }
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["n1:/var/lib/aitta"]

  n2:
    <<: *node
    environment: { <<: *environment, AITTA_NODE_ID: n2, AITTA_HOST: n2 }
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["n2:/var/lib/aitta"]

  n3:
    <<: *node
    environment: { <<: *environment, AITTA_NODE_ID: n3, AITTA_HOST: n3 }
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["n3:/var/lib/aitta"]

  n4:
    <<: *node
    depends_on: *joins-later
    environment: { <<: *environment, AITTA_NODE_ID: n4, AITTA_HOST: n4 }
    ports: ["127.0.0.1:8084:8080"]
    volumes: ["n4:/var/lib/aitta"]

  n5:
    <<: *node
    depends_on: *joins-later
    environment: { <<: *environment, AITTA_NODE_ID: n5, AITTA_HOST: n5 }
    ports: ["127.0.0.1:8085:8080"]
    volumes: ["n5:/var/lib/aitta"]

  prometheus:
    image: prom/prometheus:v3.5.0
    profiles: [monitoring]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - "./monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro"
      - "./monitoring/alerts.yml:/etc/prometheus/alerts.yml:ro"

  grafana:
    image: grafana/grafana:12.1.0
    profiles: [monitoring]
    depends_on: [prometheus]
    # Allow viewing without a password, because the port is published only on loopback.
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: "Viewer"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/aitta.json
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - "./monitoring/grafana-datasource.yml:/etc/grafana/provisioning/datasources/aitta.yml:ro"
      - "./monitoring/grafana-dashboards.yml:/etc/grafana/provisioning/dashboards/aitta.yml:ro"
      - "./monitoring/dashboard.json:/var/lib/grafana/dashboards/aitta.json:ro"

volumes:
  n1:
  n2:
  n3:
  n4:
  n5:
