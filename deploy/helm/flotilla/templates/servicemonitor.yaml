{{- if .Values.serviceMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "flotilla.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (include "flotilla.labels" . | fromYaml) .Values.serviceMonitor.labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels:
      {{- include "flotilla.selector" . | nindent 6 }}
      app.kubernetes.io/component: brokers
  endpoints:
    - port: metrics
      path: /metrics
      interval: {{ .Values.serviceMonitor.interval }}
      {{- with (.Values.metrics).secretName }}
      authorization:
        credentials: {name: {{ quote . }}, key: token}
      {{- end }}
      relabelings:
        # The alert rules expect one job for each cluster, with a name that starts with "flotilla".
        - action: replace
          targetLabel: job
          replacement: flotilla/{{ .Release.Namespace }}/{{ .Release.Name }}
{{- end }}
