{{/* The pod template and its parts. None may depend on replicas, or scaling would restart every broker. */}}

{{- define "flotilla.pod" -}}
{{- $name := include "flotilla.name" . }}
{{- $rackSource := include "flotilla.rackSource" . -}}
metadata:
  labels:
    {{- $identity := ternary (dict) (dict "azure.workload.identity/use" "true") (empty .Values.tieredStorage.azureClientId) }}
    {{- merge (include "flotilla.selector" . | fromYaml) $identity .Values.podLabels | toYaml | nindent 4 }}
  {{- with .Values.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  serviceAccountName: {{ $name }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  {{- with .Values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  {{- include "flotilla.placement" . | nindent 2 }}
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
        {{- toYaml .Values.resources | nindent 8 }}
      securityContext:
        {{- toYaml .Values.securityContext | nindent 8 }}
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
        {{- include "flotilla.env" . | nindent 8 }}
      ports:
        - {name: kafka, containerPort: 9092}
        - {name: metrics, containerPort: 9644}
        {{- with include "flotilla.adminPort" . }}
        - {name: admin, containerPort: {{ . }}}
        {{- end }}
        {{- if .Values.external.enabled }}
        - {name: external, containerPort: 9094}
        {{- end }}
        {{- if include "flotilla.hasRegistry" . }}
        - {name: registry, containerPort: 8081}
        {{- end }}
        {{- if include "flotilla.consoleIsServed" . }}
        - {name: console, containerPort: 9744}
        {{- end }}
      # Not /health/ready: a broker on a new volume may copy for hours, and must not be killed for it.
      startupProbe:
        httpGet: {path: /health/live, port: metrics}
        {{- toYaml .Values.startupProbe | nindent 8 }}
      livenessProbe:
        httpGet: {path: /health/live, port: metrics}
        {{- toYaml .Values.livenessProbe | nindent 8 }}
      # Ready means that the broker's replicas are in sync, so the next broker may be restarted.
      readinessProbe:
        {{- if include "flotilla.guardsUpdates" . }}
        exec: {command: [bash, /etc/flotilla/ready.sh]}
        {{- else }}
        httpGet: {path: /health/ready, port: metrics}
        {{- end }}
        {{- toYaml .Values.readinessProbe | nindent 8 }}
      resources:
        {{- toYaml .Values.resources | nindent 8 }}
      securityContext:
        {{- toYaml .Values.securityContext | nindent 8 }}
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        {{- include "flotilla.volumeMounts" . | nindent 8 }}
  volumes:
    {{- include "flotilla.volumes" . | nindent 4 }}
{{- end }}

{{- define "flotilla.placement" -}}
{{- $selector := dict "matchLabels" (include "flotilla.selector" . | fromYaml) }}
{{- $sameNode := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector -}}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    nodeTaintsPolicy: Honor
    labelSelector:
      {{- toYaml $selector | nindent 6 }}
  {{- if eq .Values.spread.zones "required" }}
  {{- $name := include "flotilla.name" . }}
  # Counts only three pods, one to a zone. If it counted all, a lost or new zone would keep a pod from returning to its volume.
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: {{ include "flotilla.zoneSkew" . }}
    whenUnsatisfiable: DoNotSchedule
    nodeTaintsPolicy: Honor
    labelSelector:
      {{- toYaml $selector | nindent 6 }}
      matchExpressions:
        - {key: statefulset.kubernetes.io/pod-name, operator: In, values: [{{ $name }}-0, {{ $name }}-1, {{ $name }}-2]}
  {{- end }}
affinity:
  podAntiAffinity:
    {{- if eq .Values.spread.nodes "required" }}
    requiredDuringSchedulingIgnoredDuringExecution:
      {{- list $sameNode | toYaml | nindent 6 }}
    {{- else }}
    preferredDuringSchedulingIgnoredDuringExecution:
      {{- dict "weight" 100 "podAffinityTerm" $sameNode | list | toYaml | nindent 6 }}
    {{- end }}
  {{- with .Values.nodeAffinity }}
  nodeAffinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ dict $field . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* The broker and its commands read the variables that start with FLOTILLA_ or AWS_; the scripts read the others. */}}
{{- define "flotilla.env" -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: POD_REVISION
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['controller-revision-hash']"}}
- name: POD_DOMAIN
  value: {{ include "flotilla.podDomain" . | quote }}
- name: FLOTILLA_HEAP
  value: {{ .Values.heap | quote }}
- name: FLOTILLA_BOOTSTRAP
  value: "$(POD_NAME).$(POD_DOMAIN):{{ include "flotilla.adminPort" . | default 9092 }}"
{{- with include "flotilla.adminPort" . }}
- name: ADMIN_PORT
  value: {{ quote . }}
{{- end }}
- name: FLOTILLA_COMMAND_CONFIG
  value: /mnt/flotilla/run/client.properties
{{- with .Values.jvmOptions }}
- name: FLOTILLA_OPTS
  value: {{ quote . }}
{{- end }}
{{- if ne .Values.rack.source "none" }}
- name: ZONE_SPREAD
  value: {{ .Values.spread.zones }}
{{- end }}
{{- with .Values.interBroker.secretName }}
- name: FLOTILLA_INTER_BROKER_SECRET
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: secret}}
- name: FLOTILLA_INTER_BROKER_SECRET_ALTERNATE
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: alternate, optional: true}}
{{- end }}
{{- with (.Values.metrics).secretName }}
- name: FLOTILLA_METRICS_TOKEN
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: token}}
{{- end }}
{{- if .Values.auth.secretName }}
- name: ADMIN_USER
  value: {{ .Values.auth.admin | quote }}
{{- end }}
{{- if .Values.external.enabled }}
- name: EXTERNAL_HOST
  {{- with .Values.external.host }}
  value: {{ quote . }}
  {{- else }}
  valueFrom: {fieldRef: {fieldPath: status.hostIP}}
  {{- end }}
{{- if eq .Values.external.type "NodePort" }}
- name: FIRST_NODE_PORT
  value: {{ .Values.external.nodePorts.first | quote }}
{{- else if include "flotilla.hasGateway" . }}
- name: GATEWAY_PORT
  value: {{ .Values.external.advertisedPort | quote }}
{{- end }}
{{- end }}
{{- with $secret := .Values.tieredStorage.secretName }}
{{- $keys := list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
{{- if hasPrefix "azure://" $.Values.tieredStorage.url }}
{{- $keys = list (default "AZURE_STORAGE_KEY" $.Values.tieredStorage.azureSecretKey) }}
{{- end }}
{{- range $keys }}
- name: {{ . }}
  valueFrom: {secretKeyRef: {name: {{ quote $secret }}, key: {{ . }}}}
{{- end }}
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* No subPath: Kubernetes would not update such a file when its Secret changes. */}}
{{- define "flotilla.volumeMounts" -}}
- {name: data, mountPath: /var/lib/flotilla}
- {name: config, mountPath: /etc/flotilla, readOnly: true}
- {name: tmp, mountPath: /tmp}
- {name: run, mountPath: /mnt/flotilla/run}
{{- if ne .Values.rack.source "none" }}
- {name: zone, mountPath: /mnt/flotilla/zone, readOnly: true}
{{- end }}
{{- if .Values.tls.secretName }}
- {name: tls, mountPath: /mnt/flotilla/tls, readOnly: true}
{{- end }}
{{- if include "flotilla.externalTlsSecret" . }}
- {name: external-tls, mountPath: /mnt/flotilla/external-tls, readOnly: true}
{{- end }}
{{- if .Values.auth.secretName }}
- {name: users, mountPath: /mnt/flotilla/users, readOnly: true}
{{- end }}
{{- if .Values.tieredStorage.claimName }}
- {name: tiered, mountPath: {{ trimPrefix "file://" .Values.tieredStorage.url | quote }}}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "flotilla.volumes" -}}
{{- $rackSource := include "flotilla.rackSource" . -}}
- name: config
  configMap: {name: {{ include "flotilla.configName" . }}}
# The JVM unpacks native libraries here.
- name: tmp
  emptyDir: {}
# Holds passwords, so it stays off the node's disk.
- name: run
  emptyDir: {medium: Memory, sizeLimit: 4Mi}
{{- if eq $rackSource "pod" }}
- name: zone
  downwardAPI:
    items:
      - path: name
        fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
{{- else if eq $rackSource "node" }}
- name: zone
  emptyDir: {}
# Only the init container mounts this token.
- name: api
  projected:
    sources:
      - serviceAccountToken: {path: token, expirationSeconds: 600}
      - configMap: {name: kube-root-ca.crt}
{{- end }}
{{- with .Values.tls.secretName }}
- name: tls
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- with include "flotilla.externalTlsSecret" . }}
- name: external-tls
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- with .Values.auth.secretName }}
- name: users
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- with .Values.tieredStorage.claimName }}
- name: tiered
  persistentVolumeClaim: {claimName: {{ quote . }}}
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}
