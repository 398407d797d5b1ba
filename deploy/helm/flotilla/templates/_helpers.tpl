{{/* The name of the StatefulSet, and the prefix of all other names. */}}
{{- define "flotilla.name" -}}
{{ .Release.Name }}{{ if not (contains "flotilla" .Release.Name) }}-flotilla{{ end }}
{{- end }}

{{/* The DNS suffix of the release's Services. */}}
{{- define "flotilla.serviceDomain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The DNS suffix of the pods, which the headless Service gives them. */}}
{{- define "flotilla.podDomain" -}}
{{ include "flotilla.name" . }}-brokers.{{ include "flotilla.serviceDomain" . }}
{{- end }}

{{- define "flotilla.bootstrap" -}}
{{ include "flotilla.name" . }}.{{ include "flotilla.serviceDomain" . }}:9092
{{- end }}

{{- define "flotilla.selector" -}}
app.kubernetes.io/name: flotilla
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "flotilla.labels" -}}
{{ include "flotilla.selector" . }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_" }}
{{- end }}

{{/* Depends on metadataVoters and never on replicas, so scaling changes no broker's configuration. */}}
{{- define "flotilla.voters" -}}
{{- range $id := until (int .Values.metadataVoters) -}}
{{ if $id }},{{ end }}{{ $id }}@{{ include "flotilla.name" $ }}-{{ $id }}.{{ include "flotilla.podDomain" $ }}:9092
{{- end }}
{{- end }}

{{/* pod, node or none. */}}
{{- define "flotilla.rackSource" -}}
{{- if ne .Values.rack.source "auto" }}{{ .Values.rack.source }}
{{- else if semverCompare ">=1.35.0-0" .Capabilities.KubeVersion.Version }}pod
{{- else }}node
{{- end }}
{{- end }}

{{/* Not empty if the console listens beyond loopback, which takes a login over HTTPS. */}}
{{- define "flotilla.consoleIsServed" -}}
{{ if and .Values.console.enabled .Values.tls.secretName .Values.auth.secretName }}true{{ end }}
{{- end }}

{{/* Not empty if the schema registry is on. `helm upgrade --reuse-values` may leave schemaRegistry unset. */}}
{{- define "flotilla.hasRegistry" -}}
{{ if (.Values.schemaRegistry).enabled }}true{{ end }}
{{- end }}

{{/* Not empty if a rolling update waits for brokers that are down. `helm upgrade --reuse-values` may leave updateGuard unset. */}}
{{- define "flotilla.guardsUpdates" -}}
{{ if and (ne (toString .Values.updateGuard) "false") (ne .Values.updateStrategy.type "OnDelete") }}true{{ end }}
{{- end }}

{{/* Changes whenever an upgrade may make Kubernetes replace pods. */}}
{{- define "flotilla.rollout" -}}
{{ print (include "flotilla.pod" .) (toJson .Values.updateStrategy) | sha256sum }}
{{- end }}

{{/*
How unevenly the first three pods may be spread. An earlier chart may have put their volumes into one zone if it ran more than three
brokers; such a release keeps a skew that allows it.
*/}}
{{- define "flotilla.zoneSkew" -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "flotilla.name" .) }}
{{- dig "metadata" "annotations" "flotilla.io/zone-skew" (gt (dig "spec" "replicas" 0 $running | int) 3 | ternary 3 1) $running }}
{{- end }}
