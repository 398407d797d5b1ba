#!/usr/bin/env bash
# Runs a command as root in its own network, mount, process and cgroup namespaces. The command has no route out, sees no other process,
# and takes a new child of the caller's cgroup for the root. All its processes end with it. Usage: isolate.sh COMMAND...
set -euo pipefail

if [[ $1 == --inside ]]; then
  shift
  hierarchies=$(findmnt -rn -t cgroup,cgroup2 -o TARGET,FSTYPE,FS-OPTIONS)
  umount --recursive --lazy /sys
  mount -t sysfs -o ro sysfs /sys
  [[ $hierarchies == '/sys/fs/cgroup '* ]] || mount -t tmpfs tmpfs /sys/fs/cgroup
  while read -r target type options; do
    mkdir -p "$target"
    mount -t "$type" -o "$options" "$type" "$target"
  done <<<"$hierarchies"
  # Container runtimes and the kubelet have fixed paths in these.
  for directory in /run /var/lib /var/log; do mount -t tmpfs tmpfs "$directory"; done
  ip link set lo up
  exec "$@"
fi

groups=()
trap 'for group in "${groups[@]}"; do find "$group" -depth -type d -delete; done' EXIT
while IFS=: read -r _ controllers path; do
  if [[ -n $controllers ]]; then filter=(-t cgroup -O "$controllers"); else filter=(-t cgroup2); fi
  parent=$(findmnt -rnf "${filter[@]}" -o TARGET)$path || continue
  group=$parent/flotilla-test-$$
  mkdir "$group"
  groups+=("$group")
  if [[ $controllers == cpuset ]]; then
    for file in cpuset.cpus cpuset.mems; do cat "$parent/$file" >"$group/$file"; done
  fi
done </proc/self/cgroup
(
  for group in "${groups[@]}"; do echo "$BASHPID" >"$group/cgroup.procs"; done
  exec unshare --net --mount --uts --ipc --cgroup --pid --mount-proc --kill-child bash "$0" --inside "$@"
)
