#!/usr/bin/env bash
# The readiness probe. A rolling update goes from the highest pod down, and waits only for the pods that it has updated.
# So a pod that runs a new revision also waits, once, for the brokers below it.
set -euo pipefail

ask() {
  # Without the token, a broker that has one does not say why it is not ready.
  local status= token=${FLOTILLA_METRICS_TOKEN:-}
  {
    printf 'GET /health/ready HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n' "${token//[[:space:]]/}" >&3
    read -r _ status _ <&3
    [[ $status == 200 ]] || sed '1,/^\r$/d' <&3
  } 3<>"/dev/tcp/$1/9644"
  [[ $status == 200 ]]
}

ask 127.0.0.1

passed=/var/lib/flotilla/ready-revision
if [[ -f $passed && $(<"$passed") == "$POD_REVISION" ]]; then exit 0; fi
for ((id = 0; id < ${POD_NAME##*-}; id++)); do
  # In a process of its own, because bash cannot limit the time that a connection takes.
  read -rt 3 answer < <(ask "${POD_NAME%-*}-$id.$POD_DOMAIN" &>/dev/null && echo ready) || kill $! 2>/dev/null || true
  wait $! || true
  if [[ $answer != ready ]]; then
    echo "this broker is ready, but holds the update until broker $id is ready too"
    exit 1
  fi
done
# A full disk must not fail the probe.
echo "$POD_REVISION" >"$passed" || true
