apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "pharos.name" . }}-conf
  labels: {{- include "pharos.labels" . | nindent 4 }}
data:
  nameserver.conf: | {{- include "pharos.conf.nameserver" . | nindent 4 }}
  broker.conf: | {{- include "pharos.conf.broker" . | nindent 4 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "pharos.name" . }}-scripts
  labels: {{- include "pharos.labels" . | nindent 4 }}
data:
  groups: {{ join " " .Values.groups | quote }}
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
{{- with .Values.apply.file }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "pharos.name" $ }}-apply
  labels: {{- include "pharos.labels" $ | nindent 4 }}
data:
  cluster.yaml: {{ toJson . }}
{{- end }}
