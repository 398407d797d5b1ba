#!/bin/sh
# Asks Kubernetes for the zone of this pod's node. Writes an empty file if the node has none.
set -eu

host=$KUBERNETES_SERVICE_HOST
case $host in *:*) host="[$host]" ;; esac

# The token goes through the standard input, because anyone on the node can read a command line.
node=$(printf 'Authorization: Bearer %s\n' "$(cat /mnt/flotilla/api/token)" |
  curl --silent --show-error --fail --max-time 30 --noproxy '*' --header @- --cacert /mnt/flotilla/api/ca.crt \
    "https://$host:$KUBERNETES_SERVICE_PORT/api/v1/nodes/$NODE_NAME") || {
  echo "flotilla: cannot read node $NODE_NAME; this pod must reach the Kubernetes API and may get nodes, or set rack.source=none" >&2
  exit 1
}
printf '%s\n' "$node" | sed -n 's|.*"topology\.kubernetes\.io/zone": *"\([^"]*\)".*|\1|p' >/mnt/flotilla/zone/name
