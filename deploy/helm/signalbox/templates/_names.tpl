{{- define "signalbox.labels" -}}
app.kubernetes.io/name: signalbox
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "signalbox.selector" -}}
app.kubernetes.io/name: signalbox
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "signalbox.account" -}}
{{ .Values.serviceAccount.name | default .Release.Name }}
{{- end }}

{{- define "signalbox.image" -}}
{{- .Values.image.repository }}
{{- if .Values.image.digest }}@{{ .Values.image.digest }}{{ else }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{- /* Stands in for the newer entries of "defaults", which "helm upgrade --reuse-values" leaves out. */ -}}
{{- define "signalbox.newerDefaults" -}}
persistence: { enabled: false }
podSecurityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
{{- end }}

{{- define "signalbox.passwordFrom" -}}
{{ (.Values.database).passwordFrom | default "variable" }}
{{- end }}

{{- /* Fails if a workload's additional labels, variables or volumes reuse a name, or if a mount has no volume. */ -}}
{{- define "signalbox.checkExtras" -}}
{{- range keys (.node.podLabels | default dict) }}
{{- if regexMatch "^(app\\.kubernetes\\.io/(name|instance|component|version|managed-by)$|signalbox\\.io/)" . }}
{{- fail (printf "podLabels sets %s, which belongs to the chart. Choose another label." .) }}
{{- end }}
{{- end }}
{{- $variables := list }}
{{- range concat (include "signalbox.environment" . | fromYamlArray) (.node.extraEnv | default list) }}
{{- if has .name $variables }}
{{- fail (printf "extraEnv sets %s, which is already set. Remove it, or use the chart's value for that setting." .name) }}
{{- end }}
{{- $variables = append $variables .name }}
{{- end }}
{{- $reserved := list "data" "tmp" "config" "tls" "audit" "content" "connectors" "revoked" }}
{{- if eq (include "signalbox.passwordFrom" .root) "file" }}
{{- $reserved = append $reserved "database-password" }}
{{- end }}
{{- $volumes := list }}
{{- range .node.extraVolumes }}
{{- if or (has .name $volumes) (has .name $reserved) }}
{{- fail (printf "extraVolumes has the name %q, which is reserved or repeated. Choose another name." .name) }}
{{- end }}
{{- $volumes = append $volumes .name }}
{{- end }}
{{- range .node.extraVolumeMounts }}
{{- if not (has .name $volumes) }}
{{- fail (printf "extraVolumeMounts mounts %q, which is not in extraVolumes. Add that volume or correct the name." .name) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The name of a workload. It is the release name when no workloads are configured. */ -}}
{{- define "signalbox.workload" -}}
{{- .root.Release.Name }}{{ if .root.Values.nodes }}-{{ .name }}{{ end }}
{{- end }}

{{- /* The environment of each node. docs/reference/configuration.md describes the settings. */ -}}
{{- define "signalbox.environment" -}}
- name: POD_IP
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
- { name: SIGNALBOX_CLUSTER_HOST, value: $(POD_IP) }
- { name: SIGNALBOX_CLUSTER_PORT, value: "25520" }
- { name: SIGNALBOX_CLUSTER_DISCOVERY_METHOD, value: kubernetes }
- name: SIGNALBOX_CLUSTER_DISCOVERY_SECRET
  valueFrom: { secretKeyRef: { name: {{ .root.Values.secrets.name }}, key: cluster-secret } }
{{- if .root.Values.secrets.tls }}
- { name: SIGNALBOX_CLUSTER_TLS_CERTIFICATE, value: /etc/signalbox-tls/tls.crt }
- { name: SIGNALBOX_CLUSTER_TLS_KEY, value: /etc/signalbox-tls/tls.key }
- { name: SIGNALBOX_CLUSTER_TLS_AUTHORITY, value: /etc/signalbox-tls/ca.crt }
{{- end }}
- name: SIGNALBOX_DB_URL
  valueFrom: { secretKeyRef: { name: {{ .root.Values.secrets.name }}, key: database-url } }
- name: SIGNALBOX_DATABASE_USER
  valueFrom: { secretKeyRef: { name: {{ .root.Values.secrets.name }}, key: database-user } }
{{- if eq (include "signalbox.passwordFrom" .root) "variable" }}
- name: SIGNALBOX_DATABASE_PASSWORD
  valueFrom: { secretKeyRef: { name: {{ .root.Values.secrets.name }}, key: database-password } }
{{- else if eq (include "signalbox.passwordFrom" .root) "file" }}
- { name: SIGNALBOX_DATABASE_PASSWORD_FILE, value: /etc/signalbox-database/password }
{{- end }}
- name: SIGNALBOX_ADMIN_KEY
  valueFrom: { secretKeyRef: { name: {{ .root.Values.secrets.name }}, key: admin-key } }
{{- if .root.Values.secrets.audit }}
- { name: SIGNALBOX_RUNTIME_AUDIT_KEY_FILE, value: /etc/signalbox-audit/audit.key }
{{- end }}
{{- if .root.Values.secrets.content }}
- { name: SIGNALBOX_RUNTIME_ERASURE_KEY_FILE, value: /etc/signalbox-content/content.key }
{{- end }}
{{- if .root.Values.secrets.connectors }}
- { name: SIGNALBOX_HTTP_CONNECTORS_ENABLED, value: "true" }
- { name: SIGNALBOX_HTTP_CONNECTORS_PORT, value: "7443" }
- { name: SIGNALBOX_HTTP_CONNECTORS_CERTIFICATE, value: /etc/signalbox-connectors/tls.crt }
- { name: SIGNALBOX_HTTP_CONNECTORS_KEY, value: /etc/signalbox-connectors/tls.key }
- { name: SIGNALBOX_HTTP_CONNECTORS_AUTHORITIES, value: /etc/signalbox-connectors/ca.crt }
{{- if .root.Values.connectors.revoked }}
- { name: SIGNALBOX_HTTP_CONNECTORS_REVOKED, value: /etc/signalbox-revoked/revoked.crl }
{{- end }}
{{- end }}
{{- with .node.roles }}
- { name: SIGNALBOX_CLUSTER_ROLES, value: {{ join "," . | quote }} }
{{- end }}
{{- with .root.Values.javaOptions }}
- { name: SIGNALBOX_JAVA_OPTS, value: {{ . | quote }} }
{{- end }}
{{- end }}
