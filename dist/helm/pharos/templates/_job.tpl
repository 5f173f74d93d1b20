{{/* A hook. Takes a dictionary of root, name, hooks, retries, command, env, and apply if it mounts the cluster file. */}}
{{- define "pharos.job" -}}
{{- $apply := .apply | default dict -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "pharos.name" .root }}-{{ .name }}
  labels: {{- include "pharos.labels" .root | nindent 4 }}
  annotations:
    helm.sh/hook: {{ .hooks }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: {{ .retries }}
  template:
    metadata:
      labels:
        {{- include "pharos.labels" .root | nindent 8 }}
        app.kubernetes.io/component: job
      annotations: {{ .root.Values.podAnnotations | default dict | toJson }}
    spec:
      {{- include "pharos.pod" .root | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: {{ .name }}
          {{- include "pharos.container" .root | nindent 10 }}
          command: {{ toJson .command }}
          env:
            - {name: NAMESRV_ADDR, value: {{ include "pharos.nameServers" .root | quote }}}
            - {name: PHAROS_HEAP, value: 256m}
            {{- range $name, $value := .env }}
            - {name: {{ $name }}, value: {{ quote $value }}}
            {{- end }}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          volumeMounts:
            {{- include "pharos.mounts" .root | nindent 12 }}
            {{- if $apply.file }}
            - {name: apply, mountPath: /etc/pharos/apply}
            {{- end }}
            {{- if $apply.secret }}
            - {name: secrets, mountPath: /etc/pharos/secrets}
            {{- end }}
      volumes:
        {{- include "pharos.volumes" (dict "root" .root "optional" (hasPrefix "pre-" .hooks)) | nindent 8 }}
        {{- if $apply.file }}
        - {name: apply, configMap: {name: {{ include "pharos.name" .root }}-apply}}
        {{- end }}
        {{- with $apply.secret }}
        - {name: secrets, secret: {secretName: {{ quote . }}, defaultMode: 288}} # 0440
        {{- end }}
{{- end }}
