# This file lists every value with its default. values.schema.json rejects any other value.

image:
  repository: signalbox
  # Defaults to the chart's appVersion.
  tag: ""
  # Pins the image, as "sha256:" and 64 hex digits. If it is set, the tag is ignored.
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The names of Secrets that you create yourself. The chart never contains a secret value.
secrets:
  # A Secret with the entries admin-key (at least 20 characters), cluster-secret (at least 16 characters, known only to
  # the nodes), database-url, database-user and database-password.
  name: signalbox
  # A Secret with tls.crt, tls.key and ca.crt, in the format of cert-manager. Nodes use it for mutual TLS. If empty, they
  # derive a key from cluster-secret. An installation that ran without TLS does so once all pods have stopped.
  tls: ""
  # A Secret whose entry audit.key holds the Ed25519 private and public key, in PEM, that signs audit checkpoints.
  # docs/administration/audit.md shows how to create it. If empty, every pod generates its own key.
  audit: ""
  # A Secret whose entry content.key holds the master encryption key (64 hex digits). It enables encryption at rest and
  # erasure. Back it up: content is unreadable without it. If empty, content is stored unencrypted.
  content: ""
  # A Secret with the gateway's certificate for connectors (tls.crt, tls.key) and the CAs that sign connector
  # certificates (ca.crt). It opens port 7443 and creates a Service; see "connectors" below. With cert-manager, a
  # non-RSA key needs privateKey.encoding: PKCS8. If empty, connectors are disabled.
  connectors: ""
  # An optional Secret whose entries become environment variables, such as OPENAI_API_KEY.
  environment: ""

database:
  # How nodes get the entry database-password of secrets.name. "variable" is read once, when a pod starts. "file" is
  # mounted and read for each new connection, so a changed Secret needs no restart. With "none", the entry is not
  # needed, and `config` must say where the password comes from.
  passwordFrom: variable

# Settings in HOCON; see docs/reference/configuration.md. Choose the number of shards before the first start, because it
# can change only while all nodes are stopped. The default is 100. Plan about ten for each node of the largest cluster
# that you expect.
#   config: signalbox.cluster.shards = 1000
config: ""

# The workloads, each of which becomes a Deployment or, with persistence, a StatefulSet. By default there is one
# workload whose nodes have all roles. Define several to scale the roles independently:
#   nodes:
#     api: { replicas: 3, roles: [api] }
#     runtime: { replicas: 5, roles: [runtime] }
#     agents: { replicas: 3, roles: [agents] }
# An API node without the role "runtime" makes every model call a run, which is slower and needs the database.
# A workload inherits unset values from "defaults". Maps are merged, and a list replaces the inherited list.
nodes: {}

defaults:
  # Any number of replicas forms a cluster. Two or more survive the loss of a node.
  replicas: 3
  # Any of runtime, agents and api. An empty list means all roles.
  roles: []
  resources:
    requests: { cpu: 500m, memory: 1Gi }
    limits: { memory: 2Gi }
  autoscaling:
    # Enable this at installation. Enabling it on a running release briefly scales the workload down to one pod.
    enabled: false
    minReplicas: 3
    maxReplicas: 10
    # The target average CPU utilization, as a percentage of the request.
    cpu: 70
  # Gives each pod a volume for its data folder. Without it, replacing a pod during a database outage loses the model
  # calls in its spool. docs/operations/kubernetes.md explains how such a workload is updated and scaled.
  persistence:
    # Enable this at installation. Changing it on a running release replaces all of the workload's pods at once.
    enabled: false
    # Must exceed signalbox.runtime.call-log.max-spool-size. Kubernetes allows no later change of the size or the class.
    size: 1Gi
    # If empty, the cluster's default class is used.
    storageClass: ""
  nodeSelector: {}
  tolerations: []
  # The pods' affinity. By default, a workload's pods prefer different machines. That rule stays unless you set
  # podAntiAffinity, and "podAntiAffinity: {}" removes it.
  affinity: {}
  priorityClassName: ""
  podAnnotations: {}
  # Additional labels of the pods. They are not part of any selector.
  podLabels: {}
  # The security contexts of the pod and of its container. Your fields are merged with these, and null removes one.
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    seccompProfile: { type: RuntimeDefault }
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: { drop: [ALL] }
  # Additional environment variables, volumes and mounts, written as in a pod's specification. Their names must differ
  # from those that the chart uses. Use valueFrom or secrets.environment for secret values.
  #   extraVolumes: [{ name: database-ca, configMap: { name: database-ca } }]
  #   extraVolumeMounts: [{ name: database-ca, mountPath: /etc/database-ca, readOnly: true }]
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

# Additional JVM options. Without -Xmx, the heap may use 70% of the memory limit, which leaves the rest for off-heap
# memory.
javaOptions: ""

# Must exceed signalbox.stop-timeout plus the preStop delay.
terminationGracePeriodSeconds: 180

service:
  type: ClusterIP
  port: 80
  annotations: {}

# Publishes the API and the console on each host name. If you restrict networkPolicy.clients, include the ingress
# controller.
ingress:
  enabled: false
  # The IngressClass. If empty, the cluster's default class is used.
  className: ""
  # At least one host name is required.
  hosts: []
  # The path under which the gateway is published, such as /gw. Any path other than / must also be the path of
  # signalbox.runtime.notifications.public-url in `config`.
  path: /
  # A Secret with the certificate for all hosts (tls.crt, tls.key). Leave it empty only if TLS is configured elsewhere.
  tlsSecret: ""
  # For ingress-nginx and the F5 NGINX Ingress Controller, the chart turns off response buffering, allows 600 seconds of
  # silence and accepts bodies of 32 MB. Annotations given here take precedence. docs/operations/kubernetes.md describes
  # what other controllers need.
  annotations: {}

# The endpoint for connectors (docs/administration/connectors.md), enabled by secrets.connectors. A load balancer in
# front of it must use TLS passthrough.
connectors:
  # A Secret whose entry revoked.crl holds the revocation lists of the CAs in ca.crt. If empty, revocation is not
  # checked.
  revoked: ""
  # The NetworkPolicy peers that may connect. An empty list allows any peer; a client certificate is always required.
  clients: []
  service:
    type: LoadBalancer
    port: 7443
    annotations: {}

# This value has no effect, because nodes do not use the Kubernetes API.
rbac:
  create: true
serviceAccount:
  # Defaults to the release name.
  name: ""
  annotations: {}

disruptionBudget:
  enabled: true
  maxUnavailable: 1

networkPolicy:
  enabled: true
  # The NetworkPolicy peers that may call the API. Include Prometheus. An empty list allows any peer.
  clients: []
  # NetworkPolicy egress rules in addition to other nodes and DNS. An empty list allows all egress. Nodes need the
  # database.
  egress: []

# Custom resources for the Prometheus Operator, and a dashboard for Grafana's sidecar.
monitoring:
  serviceMonitor: false
  # A Secret whose entry "key" is an API key with the role gateway-operator and the scope metric:read.
  secret: signalbox-monitoring
  # The rules and the dashboard cover all releases that one Prometheus scrapes, so enable them in only one release.
  rules: false
  dashboard: false
  interval: 15s
  labels: {}
