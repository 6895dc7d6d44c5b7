# An example connector (docs/administration/connectors.md). Deploy it in the network that contains the tools.
apiVersion: v1
kind: ConfigMap
metadata:
  name: signalbox-connector
  labels: { app.kubernetes.io/name: signalbox-connector }
data:
  connector.conf: |
    signalbox.connector {
      gateways = ["wss://gateway.example.com:7443"]
      certificate = /etc/signalbox-tls/tls.crt, key = /etc/signalbox-tls/tls.key, authorities = /etc/signalbox-tls/ca.crt
      tools = ["ledger.*"]
    }
    signalbox.agents.tools.egress { hosts = ["ledger.bank.internal"], networks = ["10.1.0.0/16"] }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: signalbox-connector
  labels: { app.kubernetes.io/name: signalbox-connector }
spec:
  # The replicas share the calls, and each takes over when the other fails.
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/name: signalbox-connector }
  template:
    metadata:
      labels: { app.kubernetes.io/name: signalbox-connector }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Must be long enough for calls in flight to finish.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: connector
          image: signalbox:0.8.0
          command: [/opt/signalbox/signalbox, connector, --config, /etc/signalbox/connector.conf]
          # Provides variables that the configuration references, such as ${LEDGER_TOKEN}.
          envFrom:
            - secretRef: { name: signalbox-connector, optional: true }
          resources:
            requests: { cpu: 100m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: config, mountPath: /etc/signalbox, readOnly: true }
            - { name: tls, mountPath: /etc/signalbox-tls, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: config
          configMap: { name: signalbox-connector }
        # Contains tls.crt, tls.key and ca.crt. With cert-manager, set privateKey.encoding: PKCS8.
        - name: tls
          secret: { secretName: signalbox-connector-tls, defaultMode: 0440 }
        - name: tmp
          emptyDir: { sizeLimit: 256Mi }
