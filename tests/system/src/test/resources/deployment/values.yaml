# Five nodes, Kubernetes and the clients share as few as two cores.
image: localhost/tidemark:latest
imagePullPolicy: Never
tls: {enabled: false}
# kubernetes.sh turns on the feature gate that labels the pods.
rackFrom: pod
onePodPerHost: false
maxReplicas: 6
storage: {size: 1Gi}
resources:
  requests: {cpu: 100m, memory: 256Mi}
  limits: {memory: 768Mi}
jvmOptions: -XX:TieredStopAtLevel=1
settings:
  balancer.disk.max.percent: 100
  broker.session.timeout.ms: 6s
  broker.stall.timeout.ms: 15s
  quorum.election.timeout.min.ms: 1500
  quorum.election.timeout.max.ms: 3000
