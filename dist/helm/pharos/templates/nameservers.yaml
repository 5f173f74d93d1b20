{{- $server := dict "root" . "role" "nameserver" "suffix" "nameserver" "replicas" (include "pharos.nameServerCount" .) "values" .Values.nameServer "port" 9876 "otherPorts" (dict "controller" 9878 "raft" 9978) -}}
{{ include "pharos.server" $server }}
---
# The name servers that run this revision. A broker's stop hook waits until there are no others.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "pharos.name" . }}-updated
  labels: {{- include "pharos.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "pharos.server.labels" $server | nindent 4 }}
    pharos.io/revision: {{ include "pharos.server.revision" $server }}
  ports:
    - {name: remoting, port: 9876}
