#!/usr/bin/env bash
# Runs a Kubernetes cluster of one node until its input closes: the control plane, containerd, a kubelet and kube-proxy. Start it with
# isolate.sh, in a directory with images.tar, which holds the pods' images and flotilla-pause:test.
set -euo pipefail
[[ $$ == 1 ]] || { echo "node.sh changes mounts, addresses and cgroups; start it with isolate.sh" >&2 && exit 2; }
address=10.88.0.1
export KUBECONFIG=$PWD/kubeconfig

hostname node
ip link add pods up type bridge
ip address add $address/24 dev pods
ip route add 10.96.0.0/16 dev pods
echo "nameserver $address" >resolv.conf
mount --bind resolv.conf /etc/resolv.conf
# The kubelet would change these settings for the whole machine. It finds files with the values that it wants instead.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  file=$(mktemp -p /run)
  echo "${setting#*=}" >"$file"
  mount --bind "$file" "/proc/sys/${setting%=*}"
done
mount --make-rshared /

mkdir cni
cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.88.0.0/24", "routes": [{"dst": "10.96.0.0/16"}]}}]}
END
cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "docker.io/library/flotilla-pause:test"
  # No pod outranks the machine's other processes when memory runs out.
  restrict_oom_score_adj = true
  disable_apparmor = true
  cni = {bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni"}
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$address]
clusterDomain: cluster.local
podLogsDir: $PWD/pod-logs
volumePluginDir: $PWD/plugins
failSwapOn: false
failCgroupV1: false
oomScoreAdj: 0
evictionHard: {memory.available: "0%"}
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
END

containerd --config containerd.toml &>containerd.log &
sleep infinity | bash "$(dirname "$0")/control-plane.sh" 6443 2379 2380 &
ctr --connect-timeout 60s --namespace k8s.io images import images.tar
for _ in {1..180}; do
  if kubectl --cache-dir cache get --raw /readyz &>/dev/null; then break; fi
  sleep 1
done
kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip $address --node-labels topology.kubernetes.io/zone=a &>kubelet.log &
# The zeros leave the machine's connection tracking as it is.
kube-proxy --kubeconfig kubeconfig --proxy-mode nftables --cluster-cidr 10.88.0.0/24 --conntrack-max-per-core 0 \
  --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0 --oom-score-adj 0 &>kube-proxy.log &

# dnsmasq stands in for CoreDNS, with the same names: those of Services, and of the ready endpoints of headless ones.
touch hosts
dnsmasq --keep-in-foreground --conf-file=/dev/null --user=root --no-resolv --no-hosts --addn-hosts="$PWD/hosts" --local=/#/ &
dns=$!
names='{{range $item := .items}}{{$domain := printf "%s.svc.cluster.local" .metadata.namespace}}
{{- if eq .kind "Service"}}{{if ne .spec.clusterIP "None"}}{{.spec.clusterIP}} {{.metadata.name}}.{{$domain}}{{"\n"}}{{end}}
{{- else}}{{range .endpoints}}{{if and .hostname .conditions.ready}}{{index .addresses 0}} {{.hostname}}.
{{- index $item.metadata.labels "kubernetes.io/service-name"}}.{{$domain}}{{"\n"}}{{end}}{{end}}{{end}}{{end}}'
# `read` returns 1 at the end of the input, and more than 128 after its timeout.
while read -rt 2 || (($? > 128)); do
  if kubectl --cache-dir cache get services,endpointslices --all-namespaces -o go-template="$names" >hosts.new; then
    mv hosts.new hosts
    kill -HUP $dns
  fi
done
