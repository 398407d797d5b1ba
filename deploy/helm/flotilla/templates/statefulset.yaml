{{- include "flotilla.check" . }}
{{- $name := include "flotilla.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" . | nindent 4 }}
  annotations:
    flotilla.io/voters: {{ include "flotilla.voters" . | quote }}
    flotilla.io/protocol: {{ include "flotilla.brokerProtocols" . }}
    {{- if (.Values.networkPolicy).enabled }}
    flotilla.io/network-policy: "true"
    {{- end }}
    flotilla.io/zone-skew: {{ include "flotilla.zoneSkew" . | quote }}
    flotilla.io/rollout: {{ include "flotilla.rollout" . | quote }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-brokers
  # No broker is ready until a majority of the voters runs, and in a new cluster all of them.
  podManagementPolicy: Parallel
  updateStrategy:
    {{- toYaml .Values.updateStrategy | nindent 4 }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      {{- include "flotilla.selector" . | nindent 6 }}
  template:
    {{- include "flotilla.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size | quote }}
