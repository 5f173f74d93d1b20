{{- $http := .Values.http | default dict }}
{{- $ports := dict "grpc" 8081 }}
{{- if $http.enabled }}
{{- $_ := set $ports "http-api" 8082 }}
{{- end }}
{{- range .Values.groups }}
{{ include "pharos.server" (dict "root" $ "role" "broker" "suffix" . "replicas" $.Values.replicas "values" $.Values.broker "port" 10911 "otherPorts" $ports) }}
---
{{- end }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "pharos.name" . }}-grpc
  labels: {{- include "pharos.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.grpc.annotations }}
spec:
  type: {{ .Values.grpc.serviceType }}
  {{- with .Values.grpc.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "pharos.labels" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: grpc, port: 8081, targetPort: grpc}
{{- if $http.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "pharos.name" . }}-http
  labels: {{- include "pharos.labels" . | nindent 4 }}
  annotations: {{ toJson ($http.annotations | default dict) }}
spec:
  type: {{ $http.serviceType | default "ClusterIP" }}
  {{- with $http.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "pharos.labels" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: api, port: 8082, targetPort: http-api}
{{- end }}
