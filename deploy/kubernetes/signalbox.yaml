---
# Source: signalbox/templates/network.yaml
# Nodes trust each other, so only nodes may reach the cluster and discovery ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: signalbox
  labels:
    app.kubernetes.io/name: signalbox
    app.kubernetes.io/instance: signalbox
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: signalbox
      app.kubernetes.io/instance: signalbox
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { protocol: TCP, port: http }
    - ports:
        - { protocol: TCP, port: cluster }
        - { protocol: TCP, port: discovery }
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: signalbox
              app.kubernetes.io/instance: signalbox
---
# Source: signalbox/templates/nodes.yaml
# Evicts one node at a time, so that the others can take over its work.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: signalbox
  labels:
    app.kubernetes.io/name: signalbox
    app.kubernetes.io/instance: signalbox
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: signalbox
      app.kubernetes.io/instance: signalbox
      app.kubernetes.io/component: node
---
# Source: signalbox/templates/access.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: signalbox
  labels:
    app.kubernetes.io/name: signalbox
    app.kubernetes.io/instance: signalbox
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
---
# Source: signalbox/templates/services.yaml
# The Service for clients. It selects only ready nodes that serve the API.
apiVersion: v1
kind: Service
metadata:
  name: signalbox
  labels:
    app.kubernetes.io/name: signalbox
    app.kubernetes.io/instance: signalbox
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: signalbox
    app.kubernetes.io/instance: signalbox
    signalbox.io/api: "true"
  ports:
    - { name: http, port: 80, targetPort: http }
---
# Source: signalbox/templates/services.yaml
# A headless Service for Prometheus. It lists every node, including those that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: signalbox-nodes
  labels:
    app.kubernetes.io/name: signalbox
    app.kubernetes.io/instance: signalbox
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    signalbox.io/scrape: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: signalbox
    app.kubernetes.io/instance: signalbox
  ports:
    - { name: http, port: 8080, targetPort: http }
---
# Source: signalbox/templates/nodes.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: signalbox
  labels:
    app.kubernetes.io/name: signalbox
    app.kubernetes.io/instance: signalbox
    app.kubernetes.io/version: "0.8.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/component: node
spec:
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: signalbox
      app.kubernetes.io/instance: signalbox
      app.kubernetes.io/component: node
  # Nodes are replaced one at a time, and each new node is ready before an old one leaves.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  # A node that has just become ready is still warming up, so the rollout pauses before it continues.
  minReadySeconds: 20
  template:
    metadata:
      labels:
        app.kubernetes.io/name: signalbox
        app.kubernetes.io/instance: signalbox
        app.kubernetes.io/version: "0.8.0"
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/component: node
        signalbox.io/api: "true"
      annotations:
        checksum/config: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    spec:
      serviceAccountName: signalbox
      # A Service named signalbox would otherwise inject variables such as SIGNALBOX_PORT.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 180
      securityContext:
        fsGroup: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: signalbox
                    app.kubernetes.io/instance: signalbox
                    app.kubernetes.io/component: node
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: signalbox
              app.kubernetes.io/instance: signalbox
              app.kubernetes.io/component: node
      containers:
        - name: signalbox
          image: "signalbox:0.8.0"
          imagePullPolicy: IfNotPresent
          ports:
            - { name: http, containerPort: 8080 }
            - { name: cluster, containerPort: 25520 }
            - { name: discovery, containerPort: 7626 }
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - { name: SIGNALBOX_CLUSTER_HOST, value: $(POD_IP) }
            - { name: SIGNALBOX_CLUSTER_PORT, value: "25520" }
            - { name: SIGNALBOX_CLUSTER_DISCOVERY_METHOD, value: kubernetes }
            - name: SIGNALBOX_CLUSTER_DISCOVERY_SECRET
              valueFrom: { secretKeyRef: { name: signalbox, key: cluster-secret } }
            - name: SIGNALBOX_DB_URL
              valueFrom: { secretKeyRef: { name: signalbox, key: database-url } }
            - name: SIGNALBOX_DATABASE_USER
              valueFrom: { secretKeyRef: { name: signalbox, key: database-user } }
            - name: SIGNALBOX_DATABASE_PASSWORD
              valueFrom: { secretKeyRef: { name: signalbox, key: database-password } }
            - name: SIGNALBOX_ADMIN_KEY
              valueFrom: { secretKeyRef: { name: signalbox, key: admin-key } }
          # This port opens after the warm-up, and the liveness probe must not begin earlier.
          startupProbe:
            tcpSocket: { port: discovery }
            periodSeconds: 2
            failureThreshold: 90
          # This probe avoids HTTP so that a node at its connection limit is not restarted.
          livenessProbe:
            tcpSocket: { port: discovery }
            periodSeconds: 10
            failureThreshold: 6
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 3
            failureThreshold: 2
            timeoutSeconds: 3
          lifecycle:
            preStop:
              # Lets load balancers stop sending requests before the node leaves the cluster.
              exec: { command: [sleep, "5"] }
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        # This volume holds the spool of the call log. Run state is stored in the database.
        - name: data
          emptyDir: { sizeLimit: 1Gi }
        - name: tmp
          emptyDir: { sizeLimit: 256Mi }
