apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "signalbox.account" . }}
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- if .Values.config }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
data:
  signalbox.conf: |
    {{- .Values.config | nindent 4 }}
{{- end }}
