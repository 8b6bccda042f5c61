# See docs/operations/kubernetes.md.

# Required. No image is published: build one as docs/operations/containers.md describes, and push it to your registry.
image: ""
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# Change it with helm upgrade, which empties brokers before it removes them.
replicas: 3
# The first 1, 3 or 5 pods vote on metadata. Fixed at installation.
voters: 3
# The limit of replicas. Changing it restarts the pods.
maxReplicas: 16
# Defaults to a hash of the namespace and the release name. Fixed at installation.
# Set it if another Kubernetes has a release of the same name, because a mirror needs two different ids.
clusterId: ""
clusterDomain: cluster.local

# Node settings, such as log.retention.ms: 3d. See docs/reference/configuration.md.
settings: {}
jvmOptions: ""

# To change these, see "Fixed values" in the manual. Volumes are retained after a scale-down and an uninstallation.
storage:
  size: 100Gi
  className: ""

# A node sizes its heap from the memory limit. A CPU limit would delay heartbeats.
resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}

# How long a terminating pod keeps serving while its stop would take a partition below min.insync.replicas.
safeStopSeconds: 120
# How long a scale-down may take to empty its brokers. Give helm a longer --timeout.
scaleDownSeconds: 3600

# The source of broker.rack.
#   pod:  the pod's zone label, which Kubernetes 1.35 and newer copy from its node
#   node: an init container reads the node's label, which needs a ClusterRole
#   none: no racks, so one zone can have every replica of a partition
# Unset means pod. Before Kubernetes 1.35, a release of several pods must set it.
rackFrom: null
# The scheduler prefers to spread the voters across zones. If this is true, a voter waits instead of sharing a zone needlessly.
requireVoterSpread: false
# Gives each pod the name POD.RELEASE-pods, which Tidemark does not need. Fixed at installation, like storage.
headlessService: false

# Set it to false on a Kubernetes with fewer nodes than replicas.
onePodPerHost: true
nodeSelector: {}
tolerations: []
priorityClassName: ""
# For the nodes' pods; see toolPodAnnotations for the others.
podAnnotations: {}
# Further volumes of the nodes, such as a Secret for mirror.credentials.dir.
extraVolumes: []
extraVolumeMounts: []
# On OpenShift, set fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

# Encrypts every port, requires a login and enforces ACLs, with the super user "admin".
tls:
  # Unset: a new release gets TLS with certificates that the chart issues, and an installed one keeps its mode.
  # true:  you provide the certificates, with cert-manager or as the Secrets RELEASE-node-ID and RELEASE-admin.
  # false: anyone who reaches a pod has full access.
  enabled: null
  certManager: false

# A listener for clients outside Kubernetes, with one Service per pod.
external:
  enabled: false
  # LoadBalancer or NodePort
  type: LoadBalancer
  # The name that clients dial. {id} stands for the node id, here and in annotations.
  host: ""
  # The port of each load balancer.
  port: 9095
  # With NodePort, a pod gets this port plus its id.
  firstNodePort: 30095
  annotations: {}
  sourceRanges: []
  # A Secret with tls.crt and tls.key for this listener. By default it uses the node's certificate.
  tlsSecret: ""
  # Without TLS, anyone who reaches the listener has full access.
  allowPlaintext: false

# Tiered storage. See docs/operations/tiering.md.
tier:
  # An s3://, azure:// or gs:// location.
  url: ""
  # A Secret of environment variables with the store's credentials.
  envSecret: ""
  # Annotations of the nodes' service account, which bind it to a cloud role.
  serviceAccountAnnotations: {}

# Resources of the Prometheus operator.
monitoring:
  # With TLS, this opens /metrics to everyone who reaches a pod.
  podMonitor: false
  # --set-file monitoring.rules=packaging/prometheus/tidemark-rules.yml, for one release per Prometheus.
  rules: ""
  labels: {}
  # For Strimzi's dashboard and alerts, and for Burrow. See docs/operations/kafka-monitoring.md.
  kafkaCompatible: false

# A continuous backup. See docs/operations/backup.md.
backup:
  enabled: false
  # An s3://, azure:// or gs:// location, or a directory under /backup.
  repository: ""
  # A PersistentVolumeClaim to mount at /backup.
  claim: ""
  # A Secret whose key "passphrase" encrypts a new repository. Keep a copy away from the site.
  # With TLS, the backup then includes the users and quotas too.
  passphraseSecret: ""
  # A Secret of environment variables with the store's credentials.
  envSecret: ""
  serviceAccount: ""
  # Further arguments of "backup run".
  arguments: []
  # CronJobs on that repository. See docs/operations/scheduled-jobs.md.
  drill:
    # A drill needs the disk space of a real restore; limit it with arguments such as [--topic, orders].
    enabled: false
    schedule: "17 3 * * 0"
    arguments: []
    deadlineSeconds: 43200
  prune:
    enabled: false
    schedule: "17 1 * * *"
    # Required: the history to keep, such as 30d. Older points in time are deleted.
    keep: ""
    arguments: []
    deadlineSeconds: 43200

# The read-only web console, for kubectl port-forward.
console:
  enabled: false
  # Further arguments of "console", such as [--schema-registry, "http://registry:8081"].
  arguments: []
  # A Secret whose key "credentials" is USER:PASSWORD for that registry.
  registrySecret: ""

# For the backup and its CronJobs, the console and the hooks.
toolPodAnnotations: {}
toolResources:
  requests: {cpu: 100m, memory: 512Mi}
  limits: {memory: 768Mi}
