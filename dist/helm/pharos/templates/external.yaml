{{/* A node port for each pod, because a remoting client connects to every server itself. */}}
{{- define "pharos.external.service" -}}
{{- /* The API server would refuse a second use only after the upgrade has changed other resources. */}}
{{- range .ports }}
{{- with get $.used (print .) }}
{{- fail (printf "external gives %s a node port of %s; change external.brokerPorts or external.nameServerPort, so that the ranges do not overlap" $.pod .) }}
{{- end }}
{{- $_ := set $.used (print .) $.pod }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .pod }}-external
  labels: {{- include "pharos.labels" .root | nindent 4 }}
spec:
  type: NodePort
  # Routes name a server before it is ready, and while it stops.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ .pod }}
  ports:
    {{- range $port, $nodePort := .ports }}
    - {name: port-{{ $port }}, port: {{ $port }}, nodePort: {{ $nodePort }}}
    {{- end }}
---
{{- end }}

{{- $external := .Values.external | default dict }}
{{- if $external.host }}
{{- if not .Values.auth.secret }}
{{- fail "external.host needs auth.secret, because a node port hides a client's address, and anyone could administer the cluster" }}
{{- end }}
{{- $used := dict }}
{{- $prefix := include "pharos.name" . }}
{{- range $i := until (include "pharos.nameServerCount" . | int) }}
{{- $ports := dict "9877" (add ($external.nameServerPort | default 30876) $i) }}
{{- if gt (int $.Values.replicas) 1 }}
{{- $_ := set $ports "9878" (add ($external.nameServerPort | default 30876) 3 $i) }}
{{- end }}
{{ include "pharos.external.service" (dict "root" $ "used" $used "pod" (printf "%s-nameserver-%d" $prefix $i) "ports" $ports) }}
{{- end }}
{{- range $group := .Values.groups }}
{{- $first := get ($external.brokerPorts | default dict) $group }}
{{- if not $first }}
{{- fail (printf "external.brokerPorts needs the first of %d free node ports for the group %s" (int $.Values.replicas) $group) }}
{{- end }}
{{- range $i := until (int $.Values.replicas) }}
{{ include "pharos.external.service" (dict "root" $ "used" $used "pod" (printf "%s-%s-%d" $prefix $group $i) "ports" (dict "10911" (add $first $i))) }}
{{- end }}
{{- end }}
{{- end }}
