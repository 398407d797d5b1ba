# Each configuration has its own ConfigMap, which outlives upgrades and rollbacks: a pod that is not updated yet restarts with the one it had.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "flotilla.configName" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
data:
  {{- include "flotilla.files" . | nindent 2 }}
