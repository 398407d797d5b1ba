{{- $name := include "flotilla.name" . -}}
# Gives each pod its DNS name.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-brokers
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" . | nindent 4 }}
    app.kubernetes.io/component: brokers
spec:
  clusterIP: None
  # Brokers must find each other to become ready, and clients must reach the leaders on a broker that is not.
  publishNotReadyAddresses: true
  selector:
    {{- include "flotilla.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: metrics, port: 9644, targetPort: metrics}
    {{- with include "flotilla.adminPort" . }}
    - {name: admin, port: {{ . }}, targetPort: admin}
    {{- end }}
---
# For bootstrap.servers: any ready broker.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" . | nindent 4 }}
spec:
  selector:
    {{- include "flotilla.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    {{- if include "flotilla.hasRegistry" . }}
    - {name: registry, port: 8081, targetPort: registry}
    {{- end }}
{{- if include "flotilla.consoleIsServed" . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-console
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "flotilla.labels" . | nindent 4 }}
spec:
  # A login holds only on the broker that took it.
  sessionAffinity: ClientIP
  selector:
    {{- include "flotilla.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 9744, targetPort: console, appProtocol: https}
{{- end }}
