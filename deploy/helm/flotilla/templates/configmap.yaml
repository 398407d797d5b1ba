apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "flotilla.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" . | nindent 4 }}
data:
  {{- include "flotilla.files" . | nindent 2 }}
