# Three nodes and Prometheus: docker compose -f deploy/compose/cluster.yml up
# Clients on the host use localhost:9092, other containers millrace-1:19092.
# The console is at http://localhost:8092, Prometheus at http://localhost:9090.
name: millrace-cluster

x-node: &node
  build:
    context: ../..
    dockerfile: deploy/image/Dockerfile
  read_only: true
  mem_limit: 1g
  stop_grace_period: 90s

x-settings: &settings
  MILLRACE_LISTENERS: INTERNAL://:19092,HOST://:9092,CONTROLLER://:9093
  MILLRACE_CONTROLLER_QUORUM_VOTERS: 1@millrace-1:9093,2@millrace-2:9093,3@millrace-3:9093
  MILLRACE_HTTP_LISTENER: 0.0.0.0:8092
  MILLRACE_BOOTSTRAP_SERVER: localhost:19092 # for commands in the container

services:
  millrace-1:
    <<: *node
    environment:
      <<: *settings
      MILLRACE_NODE_ID: 1
      MILLRACE_ADVERTISED_LISTENERS: INTERNAL://millrace-1:19092,HOST://localhost:9092
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8092:8092"]
    volumes: ["data-1:/var/lib/kafka/data"]

  millrace-2:
    <<: *node
    environment:
      <<: *settings
      MILLRACE_NODE_ID: 2
      MILLRACE_ADVERTISED_LISTENERS: INTERNAL://millrace-2:19092,HOST://localhost:9094
    ports: ["127.0.0.1:9094:9092", "127.0.0.1:8093:8092"]
    volumes: ["data-2:/var/lib/kafka/data"]

  millrace-3:
    <<: *node
    environment:
      <<: *settings
      MILLRACE_NODE_ID: 3
      MILLRACE_ADVERTISED_LISTENERS: INTERNAL://millrace-3:19092,HOST://localhost:9096
    ports: ["127.0.0.1:9096:9092", "127.0.0.1:8094:8092"]
    volumes: ["data-3:/var/lib/kafka/data"]

  prometheus:
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/alerts.yml:/etc/monitoring/alerts.yml:ro

volumes:
  data-1:
  data-2:
  data-3:
