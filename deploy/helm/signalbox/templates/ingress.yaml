{{- /* These annotations let model streams and large requests through. A controller ignores those of another. */ -}}
{{- define "signalbox.ingressAnnotations" -}}
nginx.ingress.kubernetes.io/proxy-buffering: "off"
nginx.ingress.kubernetes.io/proxy-read-timeout: "600"
nginx.ingress.kubernetes.io/proxy-send-timeout: "600"
nginx.ingress.kubernetes.io/proxy-body-size: 32m
nginx.org/proxy-buffering: "false"
nginx.org/proxy-read-timeout: 600s
nginx.org/proxy-send-timeout: 600s
nginx.org/client-max-body-size: 32m
{{- end }}

{{- /* After "helm upgrade --reuse-values" from an older chart, the ingress values are missing. */ -}}
{{- $ingress := .Values.ingress | default dict }}
{{- if $ingress.enabled }}
{{- if not $ingress.hosts }}
{{- fail "ingress.enabled is true, but ingress.hosts is empty. Add a host name, such as gateway.example.com." }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "signalbox.labels" . | nindent 4 }}
  annotations:
    {{- mergeOverwrite (include "signalbox.ingressAnnotations" . | fromYaml) ($ingress.annotations | default dict) | toYaml | nindent 4 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ . | quote }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - secretName: {{ . | quote }}
      hosts:
        {{- toYaml $ingress.hosts | nindent 8 }}
  {{- end }}
  rules:
    {{- range $ingress.hosts }}
    - host: {{ . | quote }}
      http:
        paths:
          - path: {{ $ingress.path | default "/" | quote }}
            pathType: Prefix
            backend:
              service: { name: {{ $.Release.Name }}, port: { name: http } }
    {{- end }}
{{- end }}
