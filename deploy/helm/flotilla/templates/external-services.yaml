{{/* Takes the chart's context as `root`, and the Service's `suffix`, `annotations`, `nodePort` and, for one broker, `pod`. */}}
{{- define "flotilla.externalService" -}}
{{- $external := .root.Values.external -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "flotilla.name" .root }}-{{ .suffix }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" .root | nindent 4 }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if include "flotilla.hasGateway" .root }}
  type: ClusterIP
  {{- else }}
  type: {{ $external.type }}
  externalTrafficPolicy: {{ $external.trafficPolicy }}
  {{- end }}
  {{- if and (eq $external.type "LoadBalancer") $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml $external.loadBalancerSourceRanges | nindent 4 }}
  {{- end }}
  {{- if .pod }}
  # A broker leads partitions while others of its replicas still catch up.
  publishNotReadyAddresses: true
  {{- end }}
  selector:
    {{- include "flotilla.selector" .root | nindent 4 }}
    {{- with .pod }}
    statefulset.kubernetes.io/pod-name: {{ . }}
    {{- end }}
  ports:
    - name: kafka
      port: 9094
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ .nodePort }}
      {{- end }}
{{- end }}

{{- with $external := .Values.external }}
{{- if .enabled }}
{{ include "flotilla.externalService" (dict "root" $ "suffix" "external" "annotations" .bootstrapAnnotations "nodePort" .nodePorts.bootstrap) }}
{{- range $id := until (int $.Values.replicas) }}
{{- $annotations := toJson $external.annotations | replace "{id}" (toString $id) | fromJson }}
{{- $pod := printf "%s-%d" (include "flotilla.name" $) $id }}
---
{{ include "flotilla.externalService" (dict "root" $ "suffix" (printf "external-%d" $id) "annotations" $annotations "nodePort" (add $external.nodePorts.first $id) "pod" $pod) }}
{{- end }}
{{- end }}
{{- end }}
