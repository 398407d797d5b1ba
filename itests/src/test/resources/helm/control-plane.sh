#!/usr/bin/env bash
# Runs etcd and Kubernetes' API server, controller manager and scheduler on loopback, until its input closes.
# It works in the current directory, where it writes `kubeconfig`. Usage: control-plane.sh API_PORT ETCD_PORT ETCD_PEER_PORT
set -euo pipefail
server=https://127.0.0.1:$1 etcd=http://127.0.0.1:$2 peer=http://127.0.0.1:$3
trap 'kill -KILL $(jobs -p); wait' EXIT
umask 077

token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens
openssl genrsa -out key 2048
cat >kubeconfig <<END
apiVersion: v1
kind: Config
current-context: test
users: [{name: test, user: {token: "$token"}}]
clusters: [{name: test, cluster: {server: "$server", certificate-authority: "$PWD/certs/apiserver.crt"}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
END

etcd --listen-client-urls "$etcd" --advertise-client-urls "$etcd" --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" \
  --initial-cluster "default=$peer" &>etcd.log &
# The last two options copy a node's zone to its pods, as Kubernetes does by default from 1.35 on.
kube-apiserver --etcd-servers "$etcd" --cert-dir certs --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --secure-port "$1" \
  --endpoint-reconciler-type none --token-auth-file tokens --authorization-mode RBAC --service-cluster-ip-range 10.96.0.0/16 \
  --service-account-key-file key --service-account-signing-key-file key --service-account-issuer test \
  --kubelet-preferred-address-types InternalIP \
  --feature-gates PodTopologyLabelsAdmission=true --enable-admission-plugins PodTopologyLabels &>apiserver.log &
for _ in {1..180}; do
  if curl -fs --noproxy '*' --cacert certs/apiserver.crt -o /dev/null "$server/readyz"; then break; fi
  sleep 1
done
# Made-up nodes send no heartbeats, so the tests set the taints of a lost node themselves.
kube-controller-manager --kubeconfig kubeconfig --secure-port 0 --leader-elect=false --controllers '*,-node-lifecycle-controller' \
  --flex-volume-plugin-dir "$PWD/plugins" --kube-api-qps 200 --kube-api-burst 200 &>controller-manager.log &
kube-scheduler --kubeconfig kubeconfig --secure-port 0 --leader-elect=false &>scheduler.log &
cat >/dev/null
