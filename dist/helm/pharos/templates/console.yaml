{{- $console := .Values.console }}
{{- $proxy := $console.proxy | default dict }}
{{- $proxies := concat ($proxy.addresses | default list) (empty $proxy.container | ternary list (list "127.0.0.1")) }}
{{- if and $console.clusterUsers (not .Values.auth.secret) }}
{{- fail "console.clusterUsers needs auth.secret, because the brokers check those users" }}
{{- end }}
{{- if and $proxies (not (or $console.usersSecret $console.clusterUsers)) }}
{{- fail "console.proxy needs console.usersSecret or console.clusterUsers, which say what each person may do" }}
{{- end }}
{{- if and (not $proxies) (ne ($proxy.header | default "X-Forwarded-User") "X-Forwarded-User") }}
{{- fail "console.proxy.header needs console.proxy.container or console.proxy.addresses" }}
{{- end }}
{{- if or $console.usersSecret $console.clusterUsers }}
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
    {{- if $proxy.container }}
    - {name: proxy, port: {{ $proxy.port | default 4180 | int }}}
    {{- end }}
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
            {{- if $console.usersSecret }}
            - --users=/etc/pharos/console/users
            {{- end }}
            {{- if $console.clusterUsers }}
            - --cluster-users
            {{- end }}
            {{- with $proxies }}
            - {{ print "--proxy=" (join ";" .) | quote }}
            - --proxy-header={{ $proxy.header | default "X-Forwarded-User" }}
            {{- end }}
            {{- with $console.pathPrefix }}
            - --path-prefix={{ . }}
            {{- end }}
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
            {{- if $console.usersSecret }}
            - {name: users, mountPath: /etc/pharos/console}
            {{- end }}
            {{- include "pharos.mounts" . | nindent 12 }}
        {{- with $proxy.container }}
        {{- $restricted := (include "pharos.container" $ | fromYaml).securityContext }}
        - {{ mergeOverwrite (dict "name" "proxy" "securityContext" $restricted) . | toJson }}
        {{- end }}
      volumes:
        {{- with $console.usersSecret }}
        - {name: users, secret: {secretName: {{ quote . }}, defaultMode: 288}} # 0440
        {{- end }}
        {{- include "pharos.volumes" (dict "root" .) | nindent 8 }}
{{- end }}
