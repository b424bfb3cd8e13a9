# One node: docker compose -f deploy/compose/single.yml up
# Clients on the host use localhost:9092, other containers millrace:19092. The console is at http://localhost:8092.
name: millrace

services:
  millrace:
    image: millrace
    build:
      context: ../..
      dockerfile: deploy/image/Dockerfile
    environment:
      MILLRACE_LISTENERS: INTERNAL://:19092,HOST://:9092
      MILLRACE_ADVERTISED_LISTENERS: INTERNAL://millrace:19092,HOST://localhost:9092
      MILLRACE_HTTP_LISTENER: 0.0.0.0:8092
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:8092:8092"]
    volumes: ["data:/var/lib/kafka/data"]
    read_only: true
    mem_limit: 1g
    stop_grace_period: 90s

volumes:
  data:
