{{/* Refuses values and changes that would lose messages or split the cluster. Renders nothing. */}}
{{- $replicas := int .Values.replicas }}
{{- if and (eq $replicas 1) (gt (len .Values.groups) 1) }}
{{- fail "replicas=1 runs one node; list one group, or set replicas=3" }}
{{- end }}
{{- range .Values.groups }}
{{- if has . (list "nameserver" "updated" "grpc" "console") }}
{{- fail (printf "the chart uses the name %s itself; give the group another one" .) }}
{{- end }}
{{- end }}
{{- if and (.Values.http | default dict).enabled (has "http" .Values.groups) }}
{{- fail "http.enabled needs the name http for its Service, and a group has that name; use broker.config.httpServerPort and a Service of your own" }}
{{- end }}
{{- if and (kindIs "float64" .Values.image.tag) (gt .Values.image.tag 9e15) }}
{{- fail "image.tag is too long for a number, and has lost digits; give it with --set-string, or in quotes" }}
{{- end }}
{{- $tier := .Values.tier | default dict }}
{{- with .Values.broker.config.tieredStoreUrl }}
{{- if or $tier.url (gt (len $.Values.groups) 1) }}
{{- fail "each group needs its own tiered storage; replace broker.config.tieredStoreUrl with tier.url, and keep the URL of the group that has used it in tier.groupUrls" }}
{{- end }}
{{- end }}
{{- if and $tier.groupUrls (not $tier.url) }}
{{- fail "tier.groupUrls needs tier.url, which applies to all other groups" }}
{{- end }}
{{- $mirror := .Values.mirror | default dict }}
{{- if and $mirror.region (or (eq $replicas 1) (not $mirror.nameServers)) }}
{{- fail "mirror.region needs replicas=3 or more, and the other region's name servers in mirror.nameServers" }}
{{- end }}
{{- if and (or $mirror.standby $mirror.nameServers) (not $mirror.region) }}
{{- fail "mirror.standby and mirror.nameServers need mirror.region, the name of this release's region" }}
{{- end }}
{{- $remedy := "install a second release and move the clients to it" }}
{{- range compact (splitList " " (include "pharos.installedGroups" .)) }}
{{- $set := lookup "apps/v1" "StatefulSet" $.Release.Namespace (print (include "pharos.name" $) "-" .) }}
{{- $before := int $set.spec.replicas }}
{{- if or (lt $replicas $before) (and (eq $before 1) (gt $replicas 1)) }}
{{- fail (printf "replicas cannot change from %d to %d; %s" $before $replicas $remedy) }}
{{- end }}
{{- range $feature := list "auth" "tls" }}
{{- $state := get $set.metadata.annotations (print "pharos.io/" $feature) }}
{{- if ne (eq $state "off") (empty (get $.Values $feature).secret) }}
{{- fail (printf "%s is %s in this release, and updated pods could not talk to the others if that changed; %s" $feature $state $remedy) }}
{{- end }}
{{- end }}
{{- end }}
