#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Run in the sandbox: starts a Kubernetes of one node that has $IMAGE and some local volumes, and writes $KUBECONFIG.
# "kubernetes.sh no-node" starts only the control plane, which then takes any Node object for a healthy host.
set -euo pipefail
node=10.77.0.1 services=10.78.0.0/24 pods=10.79.0.0/24 state=/run/kubernetes

start() { "$@" > "/var/log/$1.log" 2>&1 & }
retry() { until "$@" > /dev/null 2>&1; do sleep 1; done; }

ip link add node type bridge
ip address add $node/24 dev node
ip link set node up
ip route add $services dev node
echo "nameserver $node" > /etc/resolv.conf

# The kubelet insists on these values. It gets files of its own, and the machine keeps its settings.
mkdir -p $state/{cni,pause}
for setting in vm/overcommit_memory=1 kernel/panic=10 kernel/panic_on_oops=1; do
    file=$(mktemp -p $state)
    echo "${setting#*=}" > "$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
done

start_control_plane() {
    local token
    token=$(openssl rand -hex 16)
    echo "$token,admin,admin,system:masters" > $state/tokens.csv
    openssl genrsa -out $state/accounts.key 2048
    start etcd --data-dir $state/etcd --listen-client-urls http://127.0.0.1:2379 --advertise-client-urls http://127.0.0.1:2379
    start kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address $node --advertise-address $node --cert-dir $state \
        --token-auth-file $state/tokens.csv --authorization-mode RBAC --service-cluster-ip-range $services \
        --service-account-issuer https://kubernetes.default.svc --service-account-key-file $state/accounts.key \
        --service-account-signing-key-file $state/accounts.key --kubelet-preferred-address-types InternalIP \
        --feature-gates PodTopologyLabelsAdmission=true
    kubectl config set-cluster test --server https://$node:6443 --certificate-authority $state/apiserver.crt
    kubectl config set-credentials test --token "$token"
    kubectl config set-context test --cluster test --user test
    kubectl config use-context test
    retry kubectl get --raw /readyz
    local shared=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
    start kube-scheduler "${shared[@]}"
    start kube-controller-manager "${shared[@]}" --service-account-private-key-file $state/accounts.key \
        --root-ca-file $state/apiserver.crt --flex-volume-plugin-dir $state/plugins "$@"
}

start_containerd() {
    cat > $state/containerd.toml <<END
version = 2
root = "$PWD/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:latest"
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "$TOOLS/debian/usr/lib/cni", conf_dir = "$state/cni"}
END
    cat > $state/cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "isGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "$pods", "routes": [{"dst": "10.76.0.0/14"}]}}]}
END
    start containerd --config $state/containerd.toml

    local buildah=(buildah --root "$state/buildah" --runroot "$state/buildah-run" --storage-driver vfs)
    mkdir -p /etc/containers
    echo '{"default": [{"type": "insecureAcceptAnything"}]}' > /etc/containers/policy.json
    cp "$TOOLS/debian/usr/bin/catatonit" $state/pause
    printf '%s\n' 'FROM scratch' 'COPY catatonit /' 'ENTRYPOINT ["/catatonit", "-P"]' > $state/pause/Dockerfile
    "${buildah[@]}" build --quiet --network host --tag pause $state/pause
    "${buildah[@]}" push --quiet pause oci-archive:$state/pause.tar:localhost/pause:latest
    retry ctr version
    ctr --namespace k8s.io images import $state/pause.tar
    ctr --namespace k8s.io images import "$IMAGE"
}

start_node() {
    cat > $state/kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: $node
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
clusterDNS: [$node]
clusterDomain: cluster.local
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
evictionHard: {memory.available: 100Mi}
failCgroupV1: false
failSwapOn: false
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
maxOpenFiles: $(ulimit -Hn)
oomScoreAdj: 0
protectKernelDefaults: true
resolvConf: ""
syncFrequency: 5s
volumePluginDir: $state/plugins
END
    start kubelet --kubeconfig "$KUBECONFIG" --config $state/kubelet.yaml --root-dir "$PWD/kubelet" --node-ip $node \
        --node-labels topology.kubernetes.io/zone=zone-a
    # Masquerading makes replies between pods pass the NAT without the br_netfilter module.
    start kube-proxy --kubeconfig "$KUBECONFIG" --proxy-mode iptables --cluster-cidr $pods --masquerade-all \
        --conntrack-max-per-core 0 --oom-score-adj 0
    printf '%s\n' 'cluster.local {' "bind $node" 'kubernetes cluster.local {' "kubeconfig $KUBECONFIG test" '}' '}' > $state/Corefile
    start coredns -conf $state/Corefile
}

create_volumes() {
    for number in {1..10}; do
        mkdir -p "volumes/$number"
        cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$number}
spec:
  capacity: {storage: 1Gi}
  accessModes: [ReadWriteOnce]
  local: {path: "$PWD/volumes/$number"}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
    done | kubectl create --filename -
}

if [ "${1:-}" = no-node ]; then
    start_control_plane --controllers statefulset,persistentvolume-binder,garbagecollector,serviceaccount,disruption
    exit
fi

start_containerd &
images=$!
start_control_plane
wait $images
start_node
create_volumes
kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
retry kubectl wait --for condition=Ready node/sandbox
retry kubectl get serviceaccount default
retry getent ahosts kubernetes.default.svc.cluster.local
