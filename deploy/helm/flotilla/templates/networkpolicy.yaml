{{- if (.Values.networkPolicy).enabled }}
{{- $peers := .Values.networkPolicy -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "flotilla.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "flotilla.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # For replication, the readiness probe, the console and commands.
    - from:
        - podSelector:
            matchLabels:
              {{- include "flotilla.selector" . | nindent 14 }}
    {{- /* A rule without peers admits every address, so an empty list gets no rule. */}}
    {{- with $peers.internal }}
    - ports: [{port: 9092}{{ with include "flotilla.adminPort" $ }}, {port: {{ . }}}{{ end }}{{ if include "flotilla.hasRegistry" $ }}, {port: 8081}{{ end }}]
      from: {{ toJson . }}
    {{- end }}
    {{- with $peers.console }}
    - ports: [{port: 9744}]
      from: {{ toJson . }}
    {{- end }}
    {{- with $peers.metrics }}
    - ports: [{port: 9644}]
      from: {{ toJson . }}
    {{- end }}
    {{- if .Values.external.enabled }}
    - ports: [{port: 9094}]
      {{- with $peers.external }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}
