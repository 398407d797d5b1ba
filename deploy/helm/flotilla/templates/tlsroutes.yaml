{{- $external := .Values.external }}
{{- if and $external.enabled (eq $external.type "TLSRoute") }}
{{- /* The newest version that the cluster serves. v1 came with Gateway API 1.5. */}}
{{- $version := "v1" }}
{{- range list "v1alpha2" "v1alpha3" "v1" }}
  {{- if $.Capabilities.APIVersions.Has (printf "gateway.networking.k8s.io/%s/TLSRoute" .) }}
    {{- $version = . }}
  {{- end }}
{{- end }}
{{- $bootstrap := printf "%s-external" (include "flotilla.name" .) }}
{{- $hosts := dict $bootstrap $external.bootstrapHost }}
{{- range $id := until (int .Values.replicas) }}
  {{- $_ := set $hosts (printf "%s-%d" $bootstrap $id) (replace "{id}" (toString $id) $external.host) }}
{{- end }}
{{- range $service, $host := $hosts }}
---
apiVersion: gateway.networking.k8s.io/{{ $version }}
kind: TLSRoute
metadata:
  name: {{ $service }}
  namespace: {{ $.Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" $ | nindent 4 }}
spec:
  parentRefs:
    {{- toYaml $external.parentRefs | nindent 4 }}
  hostnames: [{{ quote $host }}]
  rules:
    - backendRefs:
        - {name: {{ $service }}, port: 9094}
{{- end }}
{{- end }}
