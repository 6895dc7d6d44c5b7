{{- if .Values.networkPolicy.enabled }}
# Nodes trust each other, so only nodes may reach the cluster and discovery ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "signalbox.selector" . | nindent 6 }}
  policyTypes: [Ingress{{ if .Values.networkPolicy.egress }}, Egress{{ end }}]
  ingress:
    - ports:
        - { protocol: TCP, port: http }
      {{- with .Values.networkPolicy.clients }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if .Values.secrets.connectors }}
    - ports:
        - { protocol: TCP, port: connectors }
      {{- with .Values.connectors.clients }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    - ports:
        - { protocol: TCP, port: cluster }
        - { protocol: TCP, port: discovery }
      from:
        - podSelector:
            matchLabels:
              {{- include "signalbox.selector" . | nindent 14 }}
  {{- with .Values.networkPolicy.egress }}
  egress:
    - to:
        - podSelector:
            matchLabels:
              {{- include "signalbox.selector" $ | nindent 14 }}
    - ports:
        - { protocol: UDP, port: 53 }
        - { protocol: TCP, port: 53 }
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
