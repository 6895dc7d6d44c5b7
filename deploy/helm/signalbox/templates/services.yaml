# The Service for clients. It selects only ready nodes that serve the API.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "signalbox.selector" . | nindent 4 }}
    signalbox.io/api: "true"
  ports:
    - { name: http, port: {{ .Values.service.port }}, targetPort: http }
---
# A headless Service for Prometheus. It lists every node, including those that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
    signalbox.io/scrape: "true"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "signalbox.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
{{- if .Values.secrets.connectors }}
---
# The Service that accepts connectors from other networks.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-connectors
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
  {{- with .Values.connectors.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.connectors.service.type }}
  selector:
    {{- include "signalbox.selector" . | nindent 4 }}
    signalbox.io/api: "true"
  ports:
    - { name: connectors, port: {{ .Values.connectors.service.port }}, targetPort: connectors }
{{- end }}
