{{- if .Values.console.usersSecret }}
{{- $name := print (include "pharos.name" .) "-console" }}
{{- $labels := print (include "pharos.labels" .) "\napp.kubernetes.io/component: console" }}
{{- $hosts := list $name (print $name "." .Release.Namespace) (print $name "." .Release.Namespace ".svc") (print $name "." (include "pharos.domain" .)) }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector: {{- $labels | nindent 4 }}
  ports:
    - {name: http, port: 8080, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  # Sessions live in the process.
  replicas: 1
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations: {{ .Values.podAnnotations | default dict | toJson }}
    spec:
      {{- include "pharos.pod" . | nindent 6 }}
      containers:
        - name: console
          {{- include "pharos.container" . | nindent 10 }}
          command:
            - /etc/pharos/scripts/pharos
            - console
            - --listen=0.0.0.0:8080
            - --users=/etc/pharos/console/users
            - --host={{ concat $hosts .Values.console.hosts | join "," }}
          env:
            - {name: NAMESRV_ADDR, value: {{ include "pharos.nameServers" . | quote }}}
            - {name: PHAROS_HEAP, value: 256m}
          ports:
            - {name: http, containerPort: 8080}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          readinessProbe:
            httpGet: {path: /, port: http}
            timeoutSeconds: 5
          volumeMounts:
            - {name: users, mountPath: /etc/pharos/console}
            {{- include "pharos.mounts" . | nindent 12 }}
      volumes:
        - {name: users, secret: {secretName: {{ quote .Values.console.usersSecret }}, defaultMode: 288}} # 0440
        {{- include "pharos.volumes" (dict "root" .) | nindent 8 }}
{{- end }}
