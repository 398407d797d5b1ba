{{/* The listeners' security and addresses, and their checks. `helm upgrade --reuse-values` may leave the newer values unset. */}}

{{/* The strongest security protocol that the Secrets allow. The pods' commands, the console and the schema registry always use it. */}}
{{- define "flotilla.defaultProtocol" -}}
{{ if .Values.auth.secretName }}SASL_{{ end }}{{ if .Values.tls.secretName }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{- define "flotilla.internalProtocol" -}}
{{ (.Values.internal).protocol | default (include "flotilla.defaultProtocol" .) }}
{{- end }}

{{- define "flotilla.externalProtocol" -}}
{{ .Values.external.protocol | default (include "flotilla.defaultProtocol" .) }}
{{- end }}

{{/*
The port of the listener ADMIN, which offers the default protocol when INTERNAL does not; otherwise empty.
Without it, the pods' commands could not log in, and the console would depend on the gateway.
*/}}
{{- define "flotilla.adminPort" -}}
{{ if ne (include "flotilla.internalProtocol" .) (include "flotilla.defaultProtocol" .) }}9093{{ end }}
{{- end }}

{{/* What the pods speak to each other. */}}
{{- define "flotilla.brokerProtocols" -}}
{{ list (include "flotilla.internalProtocol" .) (include "flotilla.defaultProtocol" .) | uniq | join " and " }}
{{- end }}

{{/* Not empty if outside clients come through a gateway. */}}
{{- define "flotilla.hasGateway" -}}
{{ if has .Values.external.type (list "ClusterIP" "TLSRoute") }}true{{ end }}
{{- end }}

{{- define "flotilla.externalTlsSecret" -}}
{{ if .Values.external.enabled }}{{ .Values.external.tlsSecretName | default "" }}{{ end }}
{{- end }}

{{/* Not empty if every pod may use port 9092 without a login, and no value says that this is meant. */}}
{{- define "flotilla.isOpenByDefault" -}}
{{- $protocol := include "flotilla.internalProtocol" . }}
{{- $clientAuth := get .Values.properties "listener.name.internal.ssl.client.auth" | default (get .Values.properties "ssl.client.auth") | toString }}
{{- $login := or (hasPrefix "SASL" $protocol) (and (eq $protocol "SSL") (eq $clientAuth "required")) }}
{{- $anonymousIsChosen := and .Values.auth.secretName .Values.auth.anonymous }}
{{- if not (or $login $anonymousIsChosen (.Values.networkPolicy).enabled (.Values.internal).allowInsecure) }}true{{ end }}
{{- end }}

{{- define "flotilla.checkListeners" -}}
{{- include "flotilla.checkSecurity" (dict "root" . "name" "internal") }}
{{- if .Values.external.enabled }}
  {{- include "flotilla.checkSecurity" (dict "root" . "name" "external") }}
  {{- include "flotilla.checkExternalAddresses" . }}
  {{- if eq .Values.external.type "TLSRoute" }}
    {{- include "flotilla.checkRoutes" . }}
  {{- end }}
  {{- if and .Values.external.trustedProxies (not (and (.Values.networkPolicy).enabled .Values.networkPolicy.external)) }}
    {{- fail "Any pod in external.trustedProxies could claim any client's address. Set networkPolicy.enabled=true, and admit only the proxy in networkPolicy.external. With a policy of your own, set listener.name.external.proxy.protocol.trusted.proxies in properties instead." }}
  {{- end }}
{{- end }}
{{- if and (eq (toString .Values.auth.anonymous) "acls") (not (and .Values.auth.secretName .Values.auth.acls)) }}
  {{- fail "auth.anonymous is acls, but ACLs are off, so every client has all rights. Set auth.secretName and auth.acls=true, or remove auth.anonymous." }}
{{- end }}
{{- if and (.Values.networkPolicy).enabled .Values.serviceMonitor.enabled (not .Values.networkPolicy.metrics) }}
  {{- fail "The NetworkPolicy would block the ServiceMonitor's scrapes. Add Prometheus to networkPolicy.metrics." }}
{{- end }}
{{- end }}

{{/* Takes the chart's context as `root`, and the listener's `name` in lower case. */}}
{{- define "flotilla.checkSecurity" -}}
{{- $values := .root.Values }}
{{- $protocol := include (printf "flotilla.%sProtocol" .name) .root }}
{{- $tls := hasSuffix "SSL" $protocol }}
{{- $sasl := hasPrefix "SASL" $protocol }}
{{- $sharedClientAuth := get $values.properties "ssl.client.auth" | toString }}
{{- $clientAuth := get $values.properties (printf "listener.name.%s.ssl.client.auth" .name) | default $sharedClientAuth | toString }}
{{- $login := or $sasl (and $tls (eq $clientAuth "required")) }}
{{- if and $tls (not $values.tls.secretName) }}
  {{- fail (printf "%s.protocol is %s, which needs a certificate. Set tls.secretName." .name $protocol) }}
{{- else if and $sasl (not $values.auth.secretName) }}
  {{- fail (printf "%s.protocol is %s, which needs users. Set auth.secretName." .name $protocol) }}
{{- end }}
{{- if eq .name "external" }}
  {{- /* Released charts ask only the shared property, and their values must keep working. */}}
  {{- $sharedLogin := and (not $values.external.protocol) (eq $sharedClientAuth "required") }}
  {{- if and (not $tls) (eq $values.external.type "TLSRoute") }}
    {{- fail (printf "A TLSRoute finds the broker by the name in the TLS handshake, but the external listener speaks %s. Set tls.secretName, and external.protocol to SASL_SSL or SSL." $protocol) }}
  {{- else if and (not $tls) $values.external.tlsSecretName }}
    {{- fail (printf "external.tlsSecretName has no effect, because the external listener speaks %s. Set tls.secretName too, and external.protocol to SASL_SSL or SSL." $protocol) }}
  {{- else if not (or (and $tls (or $login $sharedLogin)) $values.external.allowInsecure) }}
    {{- fail (printf "external.enabled would expose brokers without TLS or without a login (%s). Set tls.secretName and auth.secretName and leave external.protocol empty, or set external.allowInsecure=true on a network that you trust." $protocol) }}
  {{- else if and (not $login) (eq (toString $values.auth.anonymous) "superUser") }}
    {{- fail "auth.anonymous=superUser would give all rights to outside clients, because the external listener has no login. Set external.protocol=SASL_SSL, or auth.anonymous=acls." }}
  {{- end }}
{{- end }}
{{- if and (not $login) $values.auth.secretName $values.auth.acls (not $values.auth.anonymous) }}
  {{- fail (printf "The %s listener has no login, so ACLs would refuse its clients. Set auth.anonymous=acls and create ACLs for User:ANONYMOUS, or auth.anonymous=superUser to give inside clients all rights." .name) }}
{{- end }}
{{- end }}

{{- define "flotilla.checkExternalAddresses" -}}
{{- $external := .Values.external }}
{{- if eq $external.type "NodePort" }}
  {{- $offset := sub $external.nodePorts.bootstrap $external.nodePorts.first }}
  {{- if and (ge $offset 0) (lt $offset (int64 .Values.replicas)) }}
    {{- fail (printf "external.nodePorts.bootstrap is also the port of broker %d. Choose a port below external.nodePorts.first." $offset) }}
  {{- end }}
{{- else if not (contains "{id}" $external.host) }}
  {{- fail "Each broker needs its own DNS name. Set external.host to a pattern such as broker-{id}.example.com." }}
{{- end }}
{{- if include "flotilla.hasGateway" . }}
  {{- if not $external.advertisedPort }}
    {{- fail "Brokers must advertise the port at which clients reach the gateway. Set external.advertisedPort, for example to 443." }}
  {{- else if or $external.loadBalancerSourceRanges (eq $external.trafficPolicy "Local") }}
    {{- fail "external.loadBalancerSourceRanges and external.trafficPolicy have no effect behind a gateway. Set them on the gateway's Service instead." }}
  {{- end }}
{{- else if $external.advertisedPort }}
  {{- fail (printf "With %s, brokers advertise their Services' ports. Remove external.advertisedPort, or set external.type to TLSRoute or ClusterIP." $external.type) }}
{{- end }}
{{- if and (ne $external.type "TLSRoute") (or $external.parentRefs $external.bootstrapHost) }}
  {{- fail "external.parentRefs and external.bootstrapHost only configure routes. Set external.type=TLSRoute, or remove them." }}
{{- end }}
{{- end }}

{{- define "flotilla.checkRoutes" -}}
{{- with .Values.external }}
  {{- if not .parentRefs }}
    {{- fail "The routes need a Gateway. Set external.parentRefs, for example to [{name: edge, namespace: gateways, sectionName: kafka}]." }}
  {{- else if not .bootstrapHost }}
    {{- fail "The bootstrap route needs a DNS name. Set external.bootstrapHost, for example to bootstrap.example.com." }}
  {{- else if regexMatch (.host | replace "." "[.]" | replace "{id}" "[0-9]+" | printf "^%s$") .bootstrapHost }}
    {{- fail (printf "external.bootstrapHost %s is also a broker's name. Choose one that does not match external.host." .bootstrapHost) }}
  {{- end }}
  {{- range list .host .bootstrapHost }}
    {{- if not (replace "{id}" "0" . | regexMatch "^([a-z0-9]([-a-z0-9]*[a-z0-9])?[.])+[a-z]([-a-z0-9]*[a-z0-9])?$") }}
      {{- fail (printf "A gateway cannot route %s. Use a lower-case DNS name with a domain: clients may send neither IP addresses nor short names in the TLS handshake." .) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
