{{- $push := .Values.push | default dict }}
{{- if $push.secret }}
{{- $labels := print (include "pharos.labels" .) "\napp.kubernetes.io/component: push" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "pharos.name" . }}-push
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ hasKey $push "replicas" | ternary $push.replicas 2 | int }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations: {{ dict "prometheus.io/scrape" "true" "prometheus.io/port" "9090" | merge (deepCopy (.Values.podAnnotations | default dict)) | toJson }}
    spec:
      {{- include "pharos.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ $push.terminationGracePeriodSeconds | default 60 | int }}
      containers:
        - name: push
          {{- include "pharos.container" . | nindent 10 }}
          command:
            - /etc/pharos/scripts/pharos
            - push
            - --config=/etc/pharos/push/push.yaml
            - --metrics=0.0.0.0:9090
          env:
            - {name: NAMESRV_ADDR, value: {{ include "pharos.nameServers" . | quote }}}
            - {name: PHAROS_HEAP, value: 256m}
          ports:
            - {name: metrics, containerPort: 9090}
          resources:
            requests: {cpu: 100m, memory: 768Mi}
            limits: {memory: 768Mi}
          # /readyz needs the topics, which the job of apply.file creates only after Helm has waited for this pod.
          startupProbe:
            httpGet: {path: /healthz, port: metrics}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            timeoutSeconds: 5
          volumeMounts:
            - {name: push, mountPath: /etc/pharos/push}
            {{- include "pharos.mounts" . | nindent 12 }}
      volumes:
        - {name: push, secret: {secretName: {{ quote $push.secret }}, defaultMode: 288}} # 0440
        {{- include "pharos.volumes" (dict "root" .) | nindent 8 }}
{{- end }}
