{{- range .Values.groups }}
{{ include "pharos.server" (dict "root" $ "role" "broker" "suffix" . "replicas" $.Values.replicas "values" $.Values.broker "port" 10911 "otherPorts" (dict "grpc" 8081)) }}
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
