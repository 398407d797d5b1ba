#!/usr/bin/env bash
# Sets what differs from pod to pod, and starts the image's entrypoint. The StatefulSet sets the variables that this reads.
set -euo pipefail

fail() {
  echo "flotilla: $1" >&2
  exit 2
}

set_addresses() {
  export FLOTILLA_ADVERTISED_LISTENERS=INTERNAL://$POD_NAME.$POD_DOMAIN:9092
  [[ -z ${ADMIN_PORT:-} ]] || FLOTILLA_ADVERTISED_LISTENERS+=,ADMIN://$POD_NAME.$POD_DOMAIN:$ADMIN_PORT
  [[ -n ${EXTERNAL_HOST:-} ]] || return 0
  local host=${EXTERNAL_HOST//'{id}'/$FLOTILLA_NODE_ID} port=${GATEWAY_PORT:-9094}
  [[ $host != *:* ]] || host="[$host]"
  [[ -z ${FIRST_NODE_PORT:-} ]] || port=$((FIRST_NODE_PORT + FLOTILLA_NODE_ID))
  FLOTILLA_ADVERTISED_LISTENERS+=,EXTERNAL://$host:$port
}

set_rack() {
  local zone
  zone=$(</mnt/flotilla/zone/name)
  if [[ -n $zone ]]; then
    export FLOTILLA_BROKER_RACK=$zone
  elif [[ $ZONE_SPREAD == required ]]; then
    fail "Kubernetes did not copy the label topology.kubernetes.io/zone to this pod; set rack.source=node"
  else
    echo "flotilla: found no label topology.kubernetes.io/zone; this broker has no rack" >&2
  fi
}

# Joins the Secret's files, one for each user, into the file that the broker reads.
write_users() {
  local file password
  [[ -f /mnt/flotilla/users/$ADMIN_USER ]] ||
    fail "the Secret in auth.secretName has no key $ADMIN_USER; add it, or set auth.admin to one of its keys"
  for file in /mnt/flotilla/users/*; do
    password=$(<"$file")
    [[ $password =~ ^[[:graph:]]+$ ]] ||
      fail "the password of ${file##*/} in auth.secretName must be printable ASCII without spaces, and not empty"
    printf '%s=%s\n' "${file##*/}" "$password"
  done >/mnt/flotilla/run/users
}

# Lets `kubectl exec POD -- flotilla ...` work without options.
write_command_config() {
  cat /etc/flotilla/client.properties >"$FLOTILLA_COMMAND_CONFIG"
  [[ -n ${ADMIN_USER:-} ]] || return 0
  local password
  # Escaped twice: for JAAS, then for a properties file.
  password=$(sed -e 's/["\\]/\\&/g' -e 's/\\/\\\\/g' "/mnt/flotilla/users/$ADMIN_USER")
  printf 'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="%s" password="%s";\n' \
    "$ADMIN_USER" "$password" >>"$FLOTILLA_COMMAND_CONFIG"
}

export FLOTILLA_NODE_ID=${POD_NAME##*-}
set_addresses
[[ -z ${ZONE_SPREAD:-} ]] || set_rack
(
  umask 077
  LC_ALL=C
  [[ -z ${ADMIN_USER:-} ]] || write_users
  write_command_config
)
exec /opt/flotilla/docker/entrypoint
