# Adds the schema registry to compose.yaml: http://127.0.0.1:8081 on the host, http://broker-1:8081 in containers.
x-registry: &registry
  FLOTILLA_SCHEMA_REGISTRY_LISTENER: 0.0.0.0:8081

services:
  broker-1:
    environment: *registry
    ports: ["127.0.0.1:${FLOTILLA_REGISTRY_PORT_1:-8081}:8081"]

  broker-2:
    environment: *registry
    ports: ["127.0.0.1:${FLOTILLA_REGISTRY_PORT_2:-8082}:8081"]

  broker-3:
    environment: *registry
    ports: ["127.0.0.1:${FLOTILLA_REGISTRY_PORT_3:-8083}:8081"]
