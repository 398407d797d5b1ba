{{- include "flotilla.check" . }}
{{- $name := include "flotilla.name" . }}
{{- $rackSource := include "flotilla.rackSource" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" . | nindent 4 }}
  annotations:
    flotilla.io/voters: {{ include "flotilla.voters" . | quote }}
    flotilla.io/protocol: {{ include "flotilla.protocol" . }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-brokers
  # No broker is ready until a majority of the voters runs.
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
    metadata:
      labels:
        {{- merge (include "flotilla.selector" . | fromYaml) .Values.podLabels | toYaml | nindent 8 }}
      annotations:
        checksum/config: {{ include "flotilla.files" . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      {{- include "flotilla.placement" . | nindent 6 }}
      {{- if eq $rackSource "node" }}
      initContainers:
        - name: read-zone
          image: {{ .Values.rack.lookupImage | quote }}
          command: [sh, /etc/flotilla/read-zone.sh]
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          # Adds nothing to the pod's requests, and keeps its quality of service.
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          volumeMounts:
            - {name: config, mountPath: /etc/flotilla, readOnly: true}
            - {name: api, mountPath: /mnt/flotilla/api, readOnly: true}
            - {name: zone, mountPath: /mnt/flotilla/zone}
      {{- end }}
      containers:
        - name: broker
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [bash, /etc/flotilla/start.sh]
          env:
            {{- include "flotilla.env" . | nindent 12 }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: metrics, containerPort: 9644}
            {{- if .Values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
            {{- if include "flotilla.consoleIsServed" . }}
            - {name: console, containerPort: 9744}
            {{- end }}
          # Not /health/ready: a broker on a new volume may copy for hours, and must not be killed for it.
          startupProbe:
            httpGet: {path: /health/live, port: metrics}
            {{- toYaml .Values.startupProbe | nindent 12 }}
          livenessProbe:
            httpGet: {path: /health/live, port: metrics}
            {{- toYaml .Values.livenessProbe | nindent 12 }}
          # Ready means that the broker's replicas are in sync, so the next broker may be restarted.
          readinessProbe:
            httpGet: {path: /health/ready, port: metrics}
            {{- toYaml .Values.readinessProbe | nindent 12 }}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            {{- include "flotilla.volumeMounts" . | nindent 12 }}
      volumes:
        {{- include "flotilla.volumes" . | nindent 8 }}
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
