# docs/operate/kubernetes.md explains how to install, secure, scale and upgrade a release.

image:
  # Required: where you pushed the image that the project's Dockerfile builds.
  repository: ""
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Brokers. A broker's id is the number in its pod's name.
replicas: 3
# The first so many brokers found the cluster and vote on its metadata: 1, 3 or 5. Fixed at installation.
metadataVoters: 3
# The brokers that you have decommissioned. The chart lowers `replicas` only past these.
decommissioned: []

# Broker properties, with values as in a properties file. They go into a ConfigMap; pass secrets through extraEnv.
properties: {}
#  auto.create.topics.enable: false

# In m or g. Network buffers take up to as much again, and the page cache uses the rest of the memory limit.
heap: 1g
jvmOptions: ""
resources:
  requests:
    cpu: "1"
    memory: 3Gi
  limits:
    memory: 3Gi

# Each broker's volume claim. Kubernetes does not let an upgrade change these.
persistence:
  size: 50Gi
  # Empty: the default class. It should have volumeBindingMode WaitForFirstConsumer.
  storageClass: ""

# `required` leaves a pod pending that cannot be placed so; `preferred` places it anyway.
spread:
  # Brokers 0, 1 and 2 in different zones. For all brokers, equally many in each zone is always preferred.
  zones: required
  # At most one broker on a node.
  nodes: required

rack:
  # How a broker learns its node's zone, which becomes broker.rack.
  #   pod:  from the label that Kubernetes 1.35 and later copy to the pod
  #   node: an init container reads the Node; adds a ClusterRole that may get nodes
  #   auto: pod where Kubernetes is new enough, else node
  #   none: brokers have no rack
  source: auto
  # For `node`: any image with sh, sed and curl.
  lookupImage: curlimages/curl:8.11.1

# The Secrets below must exist; the chart creates none. An empty name turns the feature off.

interBroker:
  # Key `secret`, and `alternate` while you change it. Required with tls or auth.
  secretName: ""

tls:
  # Keys tls.crt, tls.key and ca.crt. Brokers pick up a renewed certificate without a restart.
  secretName: ""

auth:
  # The first SCRAM users: one key for each, with the password as its value.
  secretName: ""
  # The super user among them. `flotilla` commands inside a pod log in as this user.
  admin: admin
  # Whether other users need ACLs.
  acls: true
  # The rights of clients without a login. Required if ACLs are on and a listener has no login.
  #   acls:      those that ACLs give to User:ANONYMOUS
  #   superUser: all
  anonymous: ""

# The listener on port 9092, for clients inside Kubernetes and for replication.
internal:
  # PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL. Empty: TLS if tls has a Secret, and SASL if auth has one.
  protocol: ""
  # Whether every pod of every namespace may connect without a login. An installation needs this, auth or networkPolicy.
  allowInsecure: false

# Access from outside Kubernetes, through one Service for each broker and one to bootstrap.
external:
  enabled: false
  # LoadBalancer or NodePort; or, behind one gateway, TLSRoute (Gateway API) or ClusterIP (you write the routes).
  type: LoadBalancer
  # As internal.protocol.
  protocol: ""
  # A certificate for this listener alone: keys tls.crt and tls.key. Empty: the one in tls.secretName.
  tlsSecretName: ""
  # The name that a broker advertises, in which {id} stands for its id: broker-{id}.example.com.
  # Empty, with NodePort: its node's IP address.
  host: ""
  # Required for TLSRoute and ClusterIP: the gateway's port, which all brokers advertise.
  advertisedPort: 0
  # Required for TLSRoute: the name at which clients bootstrap, and the Gateway's listener in Passthrough mode.
  bootstrapHost: ""
  parentRefs: []
  #  - {name: edge, namespace: gateways, sectionName: kafka}
  nodePorts:
    bootstrap: 31090
    # Broker N gets this port plus N.
    first: 31100
  # Of each broker's Service; {id} works here too.
  annotations: {}
  bootstrapAnnotations: {}
  loadBalancerSourceRanges: []
  # Local preserves the clients' addresses, but a node port then works only on the broker's own node.
  trafficPolicy: Cluster
  # The addresses or CIDR ranges of proxies that name each client in a PROXY protocol header. Needs networkPolicy.external.
  trustedProxies: []
  # Whether to expose brokers that lack TLS or a login.
  allowInsecure: false

# Limits who may connect to the brokers. Each list holds NetworkPolicy peers, such as {podSelector: {matchLabels: {app: shop}}}.
# The peer {podSelector: {}} is every pod of the release's namespace.
networkPolicy:
  enabled: false
  # An empty list admits only the brokers themselves. `internal` includes the schema registry.
  internal: []
  console: []
  metrics: []
  # An empty list admits every address.
  external: []

console:
  # With tls and auth it gets a Service. Otherwise it listens on the pod's loopback, for kubectl port-forward.
  enabled: false
  readOnly: false
  # Further names under which browsers reach it, such as that of an Ingress.
  allowedHosts: []

schemaRegistry:
  # Serves it on port 8081 of the clients' Service, with the certificate of tls and the users of auth. Without auth, any pod may change schemas.
  enabled: false

tieredStorage:
  # s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or file:///DIR. Empty: off.
  url: ""
  region: ""
  endpoint: ""
  # Keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Empty: the pod's own identity; see serviceAccount.
  secretName: ""
  # For azure://, the Secret's one key instead: AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
  azureSecretKey: AZURE_STORAGE_KEY
  # For azure:// without a Secret: the client id of a workload identity. Empty: the node's managed identity.
  azureClientId: ""
  # For file:///DIR: a ReadWriteMany claim, which every broker mounts at DIR.
  claimName: ""

# Metrics name topics and groups. With logins or ACLs, scrapes fail until you set one of these.
metrics:
  # Key token: 16 or more random characters, which Prometheus must send. The ServiceMonitor does.
  secretName: ""
  # Whether anyone who reaches port 9644 may read the metrics.
  public: false

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}

serviceAccount:
  annotations: {}

# A broker hands over its leaderships, for 5 s at most by default, and then syncs its logs.
terminationGracePeriodSeconds: 120
updateStrategy:
  type: RollingUpdate
# Whether a rolling update waits for brokers that are not ready. Pods must reach each other's port 9644 for it.
updateGuard: true
podDisruptionBudget:
  enabled: true

# Timing only. The first two ask /health/live, the third /health/ready.
startupProbe:
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 60
livenessProbe:
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  periodSeconds: 5
  timeoutSeconds: 5
  failureThreshold: 3

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise each start would visit every file of the volume.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

clusterDomain: cluster.local
podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
nodeAffinity: {}
tolerations: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
