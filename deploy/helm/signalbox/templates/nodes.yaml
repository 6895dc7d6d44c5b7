{{- $defaults := deepCopy .Values.defaults }}
{{- range $key, $value := include "signalbox.newerDefaults" . | fromYaml }}
{{- $_ := set $defaults $key (get $defaults $key | default $value) }}
{{- end }}
{{- $hasPasswordFile := eq (include "signalbox.passwordFrom" .) "file" }}
{{- range $name, $own := .Values.nodes | default (dict "node" dict) }}
{{- $node := mergeOverwrite (deepCopy $defaults) ($own | default dict) }}
{{- $kind := $node.persistence.enabled | default false | ternary "StatefulSet" "Deployment" }}
{{- $workload := include "signalbox.workload" (dict "root" $ "name" $name) }}
{{- include "signalbox.checkExtras" (dict "root" $ "node" $node) }}
---
apiVersion: apps/v1
kind: {{ $kind }}
metadata:
  name: {{ $workload }}
  labels:
    {{- include "signalbox.labels" $ | nindent 4 }}
    app.kubernetes.io/component: {{ $name }}
spec:
  {{- if not $node.autoscaling.enabled }}
  replicas: {{ $node.replicas }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "signalbox.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $name }}
  {{- if $node.persistence.enabled }}
  serviceName: {{ $.Release.Name }}-nodes
  # Any node can found the cluster, so pods need not wait for each other.
  podManagementPolicy: Parallel
  # Nodes are replaced one at a time, and each old node leaves before its successor starts.
  updateStrategy: { type: RollingUpdate }
  # The claim of a removed pod may hold the only record of some model calls.
  persistentVolumeClaimRetentionPolicy: { whenScaled: Retain, whenDeleted: Retain }
  volumeClaimTemplates:
    # This template cannot change, so it has no label with the version.
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $node.persistence.storageClass }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: { storage: {{ $node.persistence.size | default "1Gi" | quote }} }
  {{- else }}
  # Nodes are replaced one at a time, and each new node is ready before an old one leaves.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  {{- end }}
  # A node that has just become ready is still warming up, so the rollout pauses before it continues.
  minReadySeconds: 20
  template:
    metadata:
      labels:
        {{- include "signalbox.labels" $ | nindent 8 }}
        app.kubernetes.io/component: {{ $name }}
        {{- if or (empty $node.roles) (has "api" $node.roles) }}
        signalbox.io/api: "true"
        {{- end }}
        {{- with $node.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        checksum/config: {{ $.Values.config | sha256sum }}
        {{- with $node.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "signalbox.account" $ }}
      # A Service named signalbox would otherwise inject variables such as SIGNALBOX_PORT.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ $.Values.terminationGracePeriodSeconds }}
      {{- with $.Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- with $node.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with $node.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with $node.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- toYaml $node.podSecurityContext | nindent 8 }}
      affinity:
        {{- with $node.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (hasKey ($node.affinity | default dict) "podAntiAffinity") }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "signalbox.selector" $ | nindent 20 }}
                    app.kubernetes.io/component: {{ $name }}
        {{- end }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "signalbox.selector" $ | nindent 14 }}
              app.kubernetes.io/component: {{ $name }}
      containers:
        - name: signalbox
          image: {{ include "signalbox.image" $ | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          {{- if $.Values.config }}
          args: ["--config", /etc/signalbox/signalbox.conf]
          {{- end }}
          ports:
            - { name: http, containerPort: 8080 }
            - { name: cluster, containerPort: 25520 }
            - { name: discovery, containerPort: 7626 }
            {{- if $.Values.secrets.connectors }}
            - { name: connectors, containerPort: 7443 }
            {{- end }}
          env:
            {{- include "signalbox.environment" (dict "root" $ "node" $node) | nindent 12 }}
            {{- with $node.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with $.Values.secrets.environment }}
          envFrom:
            - secretRef: { name: {{ . }} }
          {{- end }}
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
            {{- toYaml $node.resources | nindent 12 }}
          securityContext:
            {{- toYaml $node.securityContext | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            {{- if $.Values.config }}
            - { name: config, mountPath: /etc/signalbox, readOnly: true }
            {{- end }}
            {{- if $hasPasswordFile }}
            - { name: database-password, mountPath: /etc/signalbox-database, readOnly: true }
            {{- end }}
            {{- if $.Values.secrets.tls }}
            - { name: tls, mountPath: /etc/signalbox-tls, readOnly: true }
            {{- end }}
            {{- if $.Values.secrets.audit }}
            - { name: audit, mountPath: /etc/signalbox-audit, readOnly: true }
            {{- end }}
            {{- if $.Values.secrets.content }}
            - { name: content, mountPath: /etc/signalbox-content, readOnly: true }
            {{- end }}
            {{- if $.Values.secrets.connectors }}
            - { name: connectors, mountPath: /etc/signalbox-connectors, readOnly: true }
            {{- end }}
            {{- if $.Values.connectors.revoked }}
            - { name: revoked, mountPath: /etc/signalbox-revoked, readOnly: true }
            {{- end }}
            {{- with $node.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- if not $node.persistence.enabled }}
        # This volume holds the spool of the call log. Run state is stored in the database.
        - name: data
          emptyDir: { sizeLimit: 1Gi }
        {{- end }}
        - name: tmp
          emptyDir: { sizeLimit: 256Mi }
        {{- if $.Values.config }}
        - name: config
          configMap: { name: {{ $.Release.Name }} }
        {{- end }}
        {{- if $hasPasswordFile }}
        - name: database-password
          secret:
            secretName: {{ $.Values.secrets.name }}
            items: [{ key: database-password, path: password }]
            defaultMode: 0440
        {{- end }}
        {{- with $.Values.secrets.tls }}
        - name: tls
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with $.Values.secrets.audit }}
        - name: audit
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with $.Values.secrets.content }}
        - name: content
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with $.Values.secrets.connectors }}
        - name: connectors
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with $.Values.connectors.revoked }}
        - name: revoked
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with $node.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- if $node.autoscaling.enabled }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ $workload }}
  labels:
    {{- include "signalbox.labels" $ | nindent 4 }}
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: {{ $kind }}, name: {{ $workload }} }
  minReplicas: {{ $node.autoscaling.minReplicas }}
  maxReplicas: {{ $node.autoscaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target: { type: Utilization, averageUtilization: {{ $node.autoscaling.cpu }} }
  behavior:
    # Every change rebalances shards, so scale up quickly but scale down one pod at a time.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies: [{ type: Pods, value: 1, periodSeconds: 120 }]
{{- end }}
{{- if $.Values.disruptionBudget.enabled }}
---
# Evicts one node at a time, so that the others can take over its work.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $workload }}
  labels:
    {{- include "signalbox.labels" $ | nindent 4 }}
spec:
  maxUnavailable: {{ $.Values.disruptionBudget.maxUnavailable }}
  selector:
    matchLabels:
      {{- include "signalbox.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ $name }}
{{- end }}
{{- end }}
