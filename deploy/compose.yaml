# Three Flotilla brokers for development, without security. docs/start/docker.md has more.
#
#   docker compose -f deploy/compose.yaml up                         builds the image on first use
#   docker compose -f deploy/compose.yaml --profile prometheus up    adds Prometheus at http://127.0.0.1:9090
#   docker compose -f deploy/compose.yaml -f deploy/compose.schemas.yaml up    adds the schema registry
#
# Clients on the host:      127.0.0.1:9092,127.0.0.1:9093,127.0.0.1:9094
# Clients in containers:    broker-1:9092,broker-2:9092,broker-3:9092 on the network flotilla_default
# Console:                  http://127.0.0.1:9744
#
# Whoever reaches a port can read and delete every topic, so keep them all on 127.0.0.1.
name: flotilla

x-broker: &broker
  image: ${FLOTILLA_IMAGE:-flotilla}
  pull_policy: never
  read_only: true
  # Compression and TLS libraries unpack their native code there.
  tmpfs: ["/tmp:exec"]
  cap_drop: [ALL]
  # A broker hands over its leaderships before it stops.
  stop_grace_period: 30s

x-properties: &properties
  # The brokers share one machine.
  FLOTILLA_HEAP: 512m
  FLOTILLA_CONTROLLER_QUORUM_VOTERS: 1@broker-1:9092,2@broker-2:9092,3@broker-3:9092
  # A client gets the addresses of the listener to which it connected.
  FLOTILLA_LISTENERS: DOCKER://0.0.0.0:9092,HOST://0.0.0.0:19092
  FLOTILLA_LISTENER_SECURITY_PROTOCOL_MAP: DOCKER:PLAINTEXT,HOST:PLAINTEXT
  FLOTILLA_INTER_BROKER_LISTENER_NAME: DOCKER
  # Docker cannot publish a port that listens on the container's own loopback.
  FLOTILLA_CONSOLE_LISTENER: 0.0.0.0:9744
  FLOTILLA_CONSOLE_ALLOW_UNAUTHENTICATED_REMOTE_ACCESS: "true"
  # Set it in your environment once you add logins or ACLs. Prometheus gets it too.
  FLOTILLA_METRICS_TOKEN:

services:
  broker-1:
    <<: *broker
    # One service builds the image for all three.
    build: ..
    environment:
      <<: *properties
      FLOTILLA_NODE_ID: 1
      FLOTILLA_ADVERTISED_LISTENERS: DOCKER://broker-1:9092,HOST://127.0.0.1:${FLOTILLA_PORT_1:-9092}
    ports:
      - 127.0.0.1:${FLOTILLA_PORT_1:-9092}:19092
      - 127.0.0.1:${FLOTILLA_CONSOLE_PORT_1:-9744}:9744
    volumes: ["broker-1:/var/lib/flotilla"]

  broker-2:
    <<: *broker
    environment:
      <<: *properties
      FLOTILLA_NODE_ID: 2
      FLOTILLA_ADVERTISED_LISTENERS: DOCKER://broker-2:9092,HOST://127.0.0.1:${FLOTILLA_PORT_2:-9093}
    ports:
      - 127.0.0.1:${FLOTILLA_PORT_2:-9093}:19092
      - 127.0.0.1:${FLOTILLA_CONSOLE_PORT_2:-9745}:9744
    volumes: ["broker-2:/var/lib/flotilla"]

  broker-3:
    <<: *broker
    environment:
      <<: *properties
      FLOTILLA_NODE_ID: 3
      FLOTILLA_ADVERTISED_LISTENERS: DOCKER://broker-3:9092,HOST://127.0.0.1:${FLOTILLA_PORT_3:-9094}
    ports:
      - 127.0.0.1:${FLOTILLA_PORT_3:-9094}:19092
      - 127.0.0.1:${FLOTILLA_CONSOLE_PORT_3:-9746}:9744
    volumes: ["broker-3:/var/lib/flotilla"]

  prometheus:
    profiles: [prometheus]
    image: prom/prometheus:v3.5.0
    ports:
      - 127.0.0.1:${FLOTILLA_PROMETHEUS_PORT:-9090}:9090
    volumes: ["./prometheus:/etc/prometheus:ro"]
    configs: [{source: metrics-token, target: /etc/flotilla-metrics-token}]

configs:
  metrics-token:
    content: ${FLOTILLA_METRICS_TOKEN:-none}

volumes:
  broker-1:
  broker-2:
  broker-3:
