{{/* The servers' configuration files. The start script adds the secrets, and the keys that differ between pods. */}}

{{- define "pharos.conf.common" -}}
strictConfig=true
metricsAddress=0.0.0.0
operatorAllow=127.0.0.0/8;::1;{{ join ";" .Values.podNetworks }}
brokerAllow=127.0.0.0/8;::1;{{ join ";" .Values.podNetworks }}
proxyAllow=
{{- if .Values.auth.secret }}
authenticationEnabled=true
credentialsFile=/run/pharos/credentials.json
peerAccessKey=servers
{{- end }}
{{- if .Values.tls.secret }}
tls.server.mode=enforcing
tls.server.certPath=/etc/pharos/tls/tls.crt
tls.server.keyPath=/etc/pharos/tls/tls.key
tls.server.trustCertPath=/etc/pharos/tls/ca.crt
tls.client.authServer=true
tls.client.trustCertPath=/etc/pharos/tls/ca.crt
{{- end }}
{{- end }}

{{/* The user's keys. */}}
{{- define "pharos.conf.custom" -}}
{{- range $key, $value := . }}
{{ $key }}={{ include "pharos.text" $value }}
{{- end }}
{{- end }}

{{- define "pharos.conf.nameserver" -}}
{{ include "pharos.conf.common" . }}
dataDir=/var/lib/pharos/nameserver
{{- if .Values.auth.secret }}
operatorSigned=true
{{- end }}
{{- if gt (int .Values.replicas) 1 }}
{{- $peers := list }}
{{- range $i, $address := splitList ";" (include "pharos.addresses" (list . "nameserver" 3 9878)) }}
{{- $peers = append $peers (printf "n%d-%s" $i $address) }}
{{- end }}
peers={{ include "pharos.nameServers" . }}
enableControllerInNamesrv=true
controllerDLegerPeers={{ join ";" $peers }}
controllerRaftTls={{ not (empty .Values.tls.secret) }}
{{- end }}
{{- with (.Values.external | default dict).host }}
networkListeners=outside=9877
{{- if gt (int $.Values.replicas) 1 }}
{{- $aliases := list }}
{{- range $i, $address := splitList ";" (include "pharos.addresses" (list $ "nameserver" 3 9878)) }}
{{- $aliases = append $aliases (printf "outside/%s=%s:%d" $address $.Values.external.host (add ($.Values.external.nameServerPort | default 30876) 3 $i)) }}
{{- end }}
networkAliases={{ join ";" $aliases }}
{{- end }}
{{- end }}
{{- include "pharos.conf.custom" .Values.nameServer.config }}
{{- end }}

{{- define "pharos.conf.broker" -}}
{{ include "pharos.conf.common" . }}
storePathRootDir=/var/lib/pharos/store
namesrvAddr={{ include "pharos.nameServers" . }}
grpcServerPort=8081
grpcRouteMode=PROXY
{{- if (.Values.http | default dict).enabled }}
httpServerPort=8082
{{- end }}
{{- if .Values.auth.secret }}
authorizationEnabled=true
userKeyFile=/etc/pharos/auth/users-key
{{- end }}
{{- if gt (int .Values.replicas) 1 }}
enableControllerMode=true
controllerAddr={{ include "pharos.addresses" (list . "nameserver" 3 9878) }}
{{- end }}
{{- with (.Values.mirror | default dict).region }}
mirrorRegion={{ . }}
mirrorStandby={{ $.Values.mirror.standby | default false }}
{{- if not $.Values.auth.secret }}
haAllow={{ join ";" $.Values.podNetworks }}
{{- end }}
{{- end }}
{{- if (.Values.tier | default dict).secret }}
tieredS3CredentialsFile=/etc/pharos/tier/credentials
{{- end }}
{{- include "pharos.conf.custom" .Values.broker.config }}
{{- end }}
