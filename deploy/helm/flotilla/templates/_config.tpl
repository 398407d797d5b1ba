{{/* The properties that follow from the chart's values. scripts/start.sh adds those that differ from pod to pod. */}}
{{- define "flotilla.chartProperties" -}}
{{- $adminPort := include "flotilla.adminPort" . -}}
controller.quorum.voters={{ include "flotilla.voters" . }}
{{- /* ADMIN precedes EXTERNAL, because the console and the schema registry take the first of the strictest listeners. */}}
listeners=INTERNAL://:9092{{ with $adminPort }},ADMIN://:{{ . }}{{ end }}{{ if .Values.external.enabled }},EXTERNAL://:9094{{ end }}
listener.security.protocol.map=INTERNAL:{{ include "flotilla.internalProtocol" . }},EXTERNAL:{{ include "flotilla.externalProtocol" . }}
{{- if $adminPort }},ADMIN:{{ include "flotilla.defaultProtocol" . }}{{ end }}
inter.broker.listener.name=INTERNAL
metrics.listener=0.0.0.0:9644
{{- if (.Values.metrics).public }}
metrics.public=true
{{- end }}
log.dirs=/var/lib/flotilla/data
{{- if .Values.tls.secretName }}
ssl.keystore.location=/mnt/flotilla/tls/tls.crt
ssl.key.location=/mnt/flotilla/tls/tls.key
ssl.truststore.location=/mnt/flotilla/tls/ca.crt
{{- end }}
{{- if include "flotilla.externalTlsSecret" . }}
listener.name.external.ssl.keystore.location=/mnt/flotilla/external-tls/tls.crt
listener.name.external.ssl.key.location=/mnt/flotilla/external-tls/tls.key
{{- end }}
{{- if and .Values.external.enabled .Values.external.trustedProxies }}
listener.name.external.proxy.protocol.trusted.proxies={{ join "," .Values.external.trustedProxies }}
{{- end }}
{{- if .Values.auth.secretName }}
sasl.scram.initial.users.file=/mnt/flotilla/run/users
{{- if .Values.auth.acls }}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:{{ .Values.auth.admin }}{{ if eq (toString .Values.auth.anonymous) "superUser" }};User:ANONYMOUS{{ end }}
{{- end }}
{{- end }}
{{- if .Values.console.enabled }}
console.read.only={{ .Values.console.readOnly }}
{{- if include "flotilla.consoleIsServed" . }}
{{- $service := printf "%s-console.%s" (include "flotilla.name" .) (include "flotilla.serviceDomain" .) }}
console.listener=0.0.0.0:9744
console.allowed.hosts={{ prepend .Values.console.allowedHosts $service | join "," }}
{{- else }}
console.listener=127.0.0.1:9744
{{- end }}
{{- end }}
{{- if include "flotilla.hasRegistry" . }}
schema.registry.listener=0.0.0.0:8081
{{- end }}
{{- with .Values.tieredStorage }}
{{- if .url }}
remote.log.storage.system.enable=true
remote.storage.url={{ .url }}
{{- with .region }}
remote.storage.s3.region={{ . }}
{{- end }}
{{- if .endpoint }}
remote.storage.{{ ternary "azure" "s3" (hasPrefix "azure://" .url) }}.endpoint={{ .endpoint }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The ConfigMap's data. Its checksum is in the ConfigMap's name, so a change restarts the brokers. */}}
{{- define "flotilla.files" -}}
server.properties: |
  {{- include "flotilla.chartProperties" . | nindent 2 }}
  {{- range $name, $value := .Values.properties }}
  {{- /* Helm reads numbers as floats, and would print a large one with an exponent. */}}
  {{ $name }}={{ kindIs "string" $value | ternary $value (toJson $value) }}
  {{- end }}
client.properties: |
  security.protocol={{ include "flotilla.defaultProtocol" . }}
  {{- if .Values.tls.secretName }}
  ssl.truststore.type=PEM
  ssl.truststore.location=/mnt/flotilla/tls/ca.crt
  {{- /* For a listener with ssl.client.auth. */}}
  ssl.keystore.location=/mnt/flotilla/tls/tls.crt
  ssl.key.location=/mnt/flotilla/tls/tls.key
  {{- end }}
  {{- if .Values.auth.secretName }}
  sasl.mechanism=SCRAM-SHA-512
  {{- end }}
start.sh: |
  {{- .Files.Get "scripts/start.sh" | trim | nindent 2 }}
ready.sh: |
  {{- .Files.Get "scripts/ready.sh" | trim | nindent 2 }}
read-zone.sh: |
  {{- .Files.Get "scripts/read-zone.sh" | trim | nindent 2 }}
{{- end }}

{{- define "flotilla.configName" -}}
{{ include "flotilla.name" . }}-{{ include "flotilla.files" . | sha256sum | trunc 10 }}
{{- end }}
