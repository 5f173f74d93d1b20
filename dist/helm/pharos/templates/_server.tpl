{{/*
Name servers and broker groups. These templates take a dictionary of root, role (nameserver or broker), suffix (of the
objects' names), replicas, values (of the role), port and otherPorts.
*/}}

{{- define "pharos.server.labels" -}}
{{ include "pharos.labels" .root }}
app.kubernetes.io/component: {{ .role }}
{{- if eq .role "broker" }}
pharos.io/group: {{ quote .suffix }}
{{- end }}
{{- end }}

{{/* Changes whenever the pods must be replaced. */}}
{{- define "pharos.server.revision" -}}
{{ print (include "pharos.server.pod" .) (include (print "pharos.conf." .role) .root) (.root.Files.Get "scripts/start") (.root.Values.podAnnotations | default dict | toJson) | sha256sum | trunc 16 | quote }}
{{- end }}

{{- define "pharos.server.pod" -}}
{{- $all := .root.Values }}
{{- $prefix := include "pharos.name" .root }}
{{- $tier := eq .role "broker" | ternary ($all.tier | default dict) dict }}
{{- $domain := include "pharos.domain" .root -}}
{{ include "pharos.pod" .root }}
# The stop hook's wait, its last attempt, and 90 s for the server.
terminationGracePeriodSeconds: {{ gt (int .replicas) 1 | ternary (add $all.stopWaitSeconds 150) 90 }}
nodeSelector: {{ toJson .values.nodeSelector }}
tolerations: {{ toJson .values.tolerations }}
{{- if $all.spread.separateNodes }}
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: kubernetes.io/hostname
        labelSelector:
          matchLabels: {{- include "pharos.server.labels" . | nindent 12 }}
{{- end }}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: {{ $all.spread.zones }}
    labelSelector:
      matchLabels: {{- include "pharos.server.labels" . | nindent 8 }}
containers:
  - name: {{ .role }}
    {{- include "pharos.container" .root | nindent 4 }}
    command: [/etc/pharos/scripts/start, {{ .role }}]
    env:
      - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
      - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
      - {name: POD_HOST, value: "$(POD_NAME).{{ $prefix }}-{{ .suffix }}.{{ $domain }}"}
      - {name: CLUSTER_DOMAIN, value: {{ quote $all.clusterDomain }}}
      - {name: NAMESRV_ADDR, value: {{ include "pharos.nameServers" .root | quote }}}
      - {name: MEMORY_MIB, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
      - {name: HEAP_PERCENT, value: {{ quote .values.heapPercent }}}
      - {name: PHAROS_JAVA_OPTS, value: {{ quote .values.javaOptions }}}
      - {name: STOP_WAIT_SECONDS, value: {{ quote $all.stopWaitSeconds }}}
      {{- if eq .role "broker" }}
      - {name: GROUP, value: {{ quote .suffix }}}
      - {name: NAME_SERVERS, value: {{ $prefix }}-nameserver.{{ $domain }}}
      - {name: UPDATED_NAME_SERVERS, value: {{ $prefix }}-updated.{{ $domain }}}
      {{- if ($all.external | default dict).host }}
      - {name: EXTERNAL_HOST, value: {{ quote $all.external.host }}}
      - {name: FIRST_EXTERNAL_PORT, value: {{ get ($all.external.brokerPorts | default dict) .suffix | int | quote }}}
      {{- end }}
      {{- end }}
      {{- if $tier.url }}
      - {name: TIER_URL, value: {{ dig "groupUrls" .suffix (print (trimSuffix "/" $tier.url) "/" .suffix) $tier | quote }}}
      {{- end }}
    ports:
      - {name: remoting, containerPort: {{ .port }}}
      - {name: metrics, containerPort: {{ add .port 10000 }}}
      {{- range $name, $port := .otherPorts }}
      - {name: {{ $name }}, containerPort: {{ $port }}}
      {{- end }}
    resources:
      requests: {cpu: {{ quote .values.cpu }}, memory: {{ .values.memory }}}
      limits: {memory: {{ .values.memory }}}
    startupProbe:
      httpGet: {path: /healthz, port: metrics}
      periodSeconds: 2
      timeoutSeconds: 5
      failureThreshold: 150
      terminationGracePeriodSeconds: 30
    livenessProbe:
      httpGet: {path: /healthz, port: metrics}
      timeoutSeconds: 5
      failureThreshold: 6
      # A stalled server is restarted without the stop hook's long wait.
      terminationGracePeriodSeconds: 90
    readinessProbe:
      {{- if and (eq .role "broker") (gt (int .replicas) 1) }}
      exec:
        # A rollback to a chart without the script removes it from running pods, which must keep their traffic.
        command: [bash, -c, '[ ! -e "$0" ] || exec "$0" "$1"', /etc/pharos/scripts/ready, {{ add .port 10000 | quote }}]
      timeoutSeconds: 10
      {{- else }}
      httpGet: {path: /readyz, port: metrics}
      timeoutSeconds: 5
      {{- end }}
      periodSeconds: 5
    {{- if gt (int .replicas) 1 }}
      # Cluster DNS usually caches a pod's old address for up to 30 s, so a rollout must not go on sooner.
      # minReadySeconds would not do: many Kubernetes versions ignore it under the Parallel policy.
      initialDelaySeconds: 30
    lifecycle:
      preStop:
        exec:
          command: [/etc/pharos/scripts/stop, {{ .role }}, {{ quote .port }}]
    {{- end }}
    volumeMounts:
      - {name: data, mountPath: /var/lib/pharos}
      - {name: conf, mountPath: /etc/pharos/conf}
      {{- include "pharos.mounts" .root | nindent 6 }}
      {{- if $tier.secret }}
      - {name: tier, mountPath: /etc/pharos/tier}
      {{- end }}
volumes:
  {{- with $tier.secret }}
  - {name: tier, secret: {secretName: {{ quote . }}, defaultMode: 288}} # 0440
  {{- end }}
  - {name: conf, configMap: {name: {{ $prefix }}-conf}}
  {{- include "pharos.volumes" (dict "root" .root) | nindent 2 }}
{{- end }}

{{- define "pharos.server" -}}
{{- $name := print (include "pharos.name" .root) "-" .suffix }}
{{- if gt (len $name) 52 }}
{{- fail (printf "the name %s has more than 52 characters; shorten the release's or the group's name" $name) }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- include "pharos.server.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Servers need each other's names to become ready, and while they stop.
  publishNotReadyAddresses: true
  selector: {{- include "pharos.server.labels" . | nindent 4 }}
  ports:
    - {name: remoting, port: {{ .port }}}
    - {name: metrics, port: {{ add .port 10000 }}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "pharos.server.labels" . | nindent 4 }}
  annotations:
    pharos.io/auth: {{ empty .root.Values.auth.secret | ternary "off" "on" | quote }}
    pharos.io/tls: {{ empty .root.Values.tls.secret | ternary "off" "on" | quote }}
    {{- if has .suffix (splitList " " (include "pharos.addedGroups" .root)) }}
    pharos.io/added-in: {{ quote .root.Release.Revision }}
    {{- end }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .replicas }}
  # No replica is ready alone. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "pharos.server.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "pharos.server.labels" . | nindent 8 }}
        pharos.io/revision: {{ include "pharos.server.revision" . }}
      annotations: {{ dict "prometheus.io/scrape" "true" "prometheus.io/port" (add .port 10000 | toString) | merge (deepCopy (.root.Values.podAnnotations | default dict)) | toJson }}
    spec: {{- include "pharos.server.pod" . | nindent 6 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .values.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .values.storage }}}
{{- if gt (int .replicas) 1 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- include "pharos.server.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "pharos.server.labels" . | nindent 6 }}
{{- end }}
{{- end }}
