{{/* Refuses values that contradict each other or the running release. values.schema.json checks each value alone. */}}
{{- define "flotilla.check" -}}
{{- include "flotilla.checkBasics" . }}
{{- include "flotilla.checkMemory" . }}
{{- include "flotilla.checkProperties" . }}
{{- include "flotilla.checkListeners" . }}
{{- include "flotilla.checkMetrics" . }}
{{- include "flotilla.checkTieredStorage" . }}
{{- include "flotilla.checkUpgrade" . }}
{{- end }}

{{- define "flotilla.checkBasics" -}}
{{- $name := include "flotilla.name" . }}
{{- if not .Values.image.repository }}
  {{- fail "image.repository is empty. Build the image from the project's Dockerfile, push it, and set image.repository to its name." }}
{{- end }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,49}$" $name) }}
  {{- fail (printf "%s cannot name the Services: it must start with a letter, have no dot, and have at most 50 characters. Choose another release name." $name) }}
{{- end }}
{{- if lt (int .Values.replicas) (int .Values.metadataVoters) }}
  {{- fail (printf "replicas is %v, fewer than the %v metadataVoters. Raise replicas; a new cluster of one broker needs metadataVoters=1." .Values.replicas .Values.metadataVoters) }}
{{- end }}
{{- range .Values.decommissioned }}
  {{- if lt (int .) (int $.Values.replicas) }}
    {{- fail (printf "Broker %v is in decommissioned, but replicas=%v runs it. Lower replicas; or, to add the broker again, delete the claim data-%s-%v and take it off the list." . $.Values.replicas $name .) }}
  {{- end }}
{{- end }}
{{- if and (or .Values.tls.secretName .Values.auth.secretName) (not .Values.interBroker.secretName) }}
  {{- fail "With tls or auth, brokers must prove who they are. Create a Secret whose key `secret` holds 16 or more random characters, and set interBroker.secretName." }}
{{- end }}
{{- end }}

{{/* Checks limits in Mi and Gi, the usual units. */}}
{{- define "flotilla.checkMemory" -}}
{{- $limit := dig "limits" "memory" "" (.Values.resources | default dict) | toString }}
{{- if regexMatch "^[0-9.]+[MG]i$" $limit }}
  {{- $limitMiB := mulf (regexFind "[0-9.]+" $limit) (hasSuffix "Gi" $limit | ternary 1024 1) }}
  {{- $heapMiB := mulf (regexFind "[0-9]+" .Values.heap) (hasSuffix "g" .Values.heap | ternary 1024 1) }}
  {{- if lt $limitMiB (mulf $heapMiB 2) }}
    {{- fail (printf "resources.limits.memory is %s, less than twice the heap of %s, and network buffers take up to as much as the heap. Raise the limit or lower heap." $limit .Values.heap) }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "flotilla.checkProperties" -}}
{{- $owned := list "node.id" "broker.id" "advertised.listeners" "log.dir" "metrics.public" }}
{{- if ne .Values.rack.source "none" }}
  {{- $owned = append $owned "broker.rack" }}
{{- end }}
{{- range include "flotilla.chartProperties" . | splitList "\n" }}
  {{- $owned = append $owned (splitList "=" . | first) }}
{{- end }}
{{- range $name, $value := .Values.properties }}
  {{- if or (kindIs "map" $value) (kindIs "slice" $value) (kindIs "invalid" $value) (contains "\n" (toString $value)) }}
    {{- fail (printf "properties.%s must be a number, a boolean or one line of text. With --set, escape the dots of a name: --set 'properties.num\\.partitions=3'." $name) }}
  {{- else if has $name $owned }}
    {{- fail (printf "The chart sets %s from its other values. Remove it from properties." $name) }}
  {{- else if regexMatch "(password|secret|secret\\.alternate|jaas\\.config|initial\\.users|user\\.info|auth\\.token|metrics\\.token|keystore\\.key|^iceberg\\.catalog\\..*(credential|token|[kK]ey|[aA]uthorization))$" $name }}
    {{- fail (printf "%s is a secret, and properties go into a ConfigMap. Put it in a Secret, and add FLOTILLA_%s with a secretKeyRef to extraEnv." $name ($name | replace "_" "__" | replace "-" "___" | replace "." "_" | upper)) }}
  {{- end }}
{{- end }}
{{- $handOverMs := get .Values.properties "controlled.shutdown.timeout.ms" | default 5000 | int }}
{{- $needed := add (div $handOverMs 1000) 25 }}
{{- if lt (int64 .Values.terminationGracePeriodSeconds) $needed }}
  {{- fail (printf "terminationGracePeriodSeconds is %v, too short to hand over leaderships (controlled.shutdown.timeout.ms) and sync the logs. Set it to %d or more." .Values.terminationGracePeriodSeconds $needed) }}
{{- end }}
{{- end }}

{{- define "flotilla.checkMetrics" -}}
{{- $metrics := .Values.metrics | default dict }}
{{- $restricted := or .Values.auth.secretName (get .Values.properties "authorizer.class.name") }}
{{- range $name, $value := .Values.properties }}
  {{- $restricted = or $restricted (and (hasSuffix "ssl.client.auth" $name) (eq (toString $value) "required")) }}
{{- end }}
{{- if and $metrics.secretName $metrics.public }}
  {{- fail "metrics.public contradicts metrics.secretName. Remove one of them." }}
{{- else if and .Values.serviceMonitor.enabled $restricted (not (or $metrics.secretName $metrics.public)) }}
  {{- fail "Brokers with logins or ACLs would refuse the ServiceMonitor's scrapes. Create a Secret whose key `token` holds 16 or more random characters, and set metrics.secretName; or set metrics.public=true." }}
{{- end }}
{{- end }}

{{- define "flotilla.checkTieredStorage" -}}
{{- with .Values.tieredStorage }}
  {{- if and (not .url) (or .region .endpoint .secretName .claimName .azureClientId) }}
    {{- fail "tieredStorage has settings but no url. Set tieredStorage.url to s3://BUCKET/PREFIX, azure://ACCOUNT/CONTAINER/PREFIX or file:///DIR." }}
  {{- else if and .azureClientId (or .secretName (not (hasPrefix "azure://" .url))) }}
    {{- fail "tieredStorage.azureClientId needs an azure:// URL and no secretName, because a key or SAS would take the identity's place." }}
  {{- else if ne (hasPrefix "file://" .url) (not (empty .claimName)) }}
    {{- fail "A file:// URL and tieredStorage.claimName go together, because all brokers must see the same files. Name a ReadWriteMany claim, or use s3:// without one." }}
  {{- end }}
{{- end }}
{{- end }}

{{/*
Takes the chart's context as `root`, and the `running` StatefulSet. Only a release that is open already may stay so without saying it.
Argo CD renders an upgrade as an installation, so a default that closes the port would cut its clients off; a refusal changes nothing.
*/}}
{{- define "flotilla.checkAccess" -}}
{{- $annotations := dig "metadata" "annotations" dict .running }}
{{- $wasClosed := or (get $annotations "flotilla.io/network-policy") (get $annotations "flotilla.io/protocol" | hasPrefix "SASL") }}
{{- if and (include "flotilla.isOpenByDefault" .root) (or (not .running) $wasClosed) }}
  {{- fail "Every pod of every namespace could read and delete all topics. Choose who may connect: for logins, set auth.secretName; for this namespace only, set networkPolicy: {enabled: true, internal: [{podSelector: {}}]}; or, for every pod, set internal.allowInsecure=true, which also keeps a running cluster as it is." }}
{{- end }}
{{- end }}

{{/* `helm template` sees no cluster, and so finds no running release to compare with. */}}
{{- define "flotilla.checkUpgrade" -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "flotilla.name" .) }}
{{- with $running }}
  {{- $voters := dig "metadata" "annotations" "flotilla.io/voters" "" . }}
  {{- if and $voters (ne $voters (include "flotilla.voters" $)) }}
    {{- fail (printf "The cluster was founded with the voters %s. Set metadataVoters and clusterDomain back to match; the cluster moves votes by itself when brokers leave." $voters) }}
  {{- end }}
  {{- $protocol := dig "metadata" "annotations" "flotilla.io/protocol" "" . }}
  {{- if and $protocol (ne $protocol (include "flotilla.brokerProtocols" $)) (ne $.Values.updateStrategy.type "OnDelete") }}
    {{- fail (printf "The brokers speak %s, and a rolling update cannot change that. Set updateStrategy.type=OnDelete, upgrade, and delete all pods at once; the cluster is down until they are back." $protocol) }}
  {{- end }}
  {{- $decommissioned := toStrings $.Values.decommissioned }}
  {{- range $id := untilStep (int $.Values.replicas) (int .spec.replicas) 1 }}
    {{- if not (has (toString $id) $decommissioned) }}
      {{- fail (printf "replicas=%v would stop broker %d, which may still hold replicas. Run `flotilla broker decommission %d --wait` first, then add %d to the list `decommissioned`." $.Values.replicas $id $id $id) }}
    {{- end }}
  {{- end }}
  {{- if and (include "flotilla.guardsUpdates" $) (ne (dig "metadata" "annotations" "flotilla.io/rollout" "" .) (include "flotilla.rollout" $)) }}
    {{- include "flotilla.checkPods" (dict "root" $ "count" (min $.Values.replicas .spec.replicas | int)) }}
  {{- end }}
{{- end }}
{{- include "flotilla.checkAccess" (dict "root" . "running" $running) }}
{{- end }}

{{/*
Kubernetes starts an update by stopping the highest of the `count` pods, whatever the others do; scripts/ready.sh guards the later steps.
If no pod is ready, there is nothing to protect, and the upgrade may be the cure.
*/}}
{{- define "flotilla.checkPods" -}}
{{- $name := include "flotilla.name" .root }}
{{- $highest := printf "%s-%d" $name (sub .count 1) }}
{{- $down := list }}
{{- range $id := until .count }}
  {{- $podName := printf "%s-%d" $name $id }}
  {{- $pod := lookup "v1" "Pod" $.root.Release.Namespace $podName }}
  {{- $ready := false }}
  {{- range dig "status" "conditions" list $pod }}
    {{- $ready = or $ready (and (eq .type "Ready") (eq .status "True")) }}
  {{- end }}
  {{- if or (not $ready) (dig "metadata" "deletionTimestamp" "" $pod) }}
    {{- $down = append $down $podName }}
  {{- end }}
{{- end }}
{{- if and (without $down $highest) (lt (len $down) .count) }}
  {{- fail (printf "This upgrade would stop %s while these pods are not ready: %s. Bring them back first; or set updateStrategy.type=OnDelete, upgrade, and delete the pods yourself, starting with those." $highest (without $down $highest | join ", ")) }}
{{- end }}
{{- end }}
