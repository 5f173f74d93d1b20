{{- $installed := compact (splitList " " (include "pharos.installedGroups" .)) }}
{{- /* Argo CD runs pre-upgrade hooks on the first sync too, when the ConfigMap with the scripts does not exist yet. */}}
{{- $unlessNew := "if [ -e \"$0\" ]; then exec \"$0\" \"$@\"; fi; echo 'nothing is installed yet'" }}
{{- $drain := concat (list "bash" "-c" $unlessNew "/etc/pharos/scripts/scale-in") .Values.drain.options }}
{{- $env := dict "PREFIX" (include "pharos.name" .) "POD_DOMAIN" (include "pharos.domain" .) "KEPT_GROUPS" (join " " .Values.groups) }}
{{ include "pharos.job" (dict "root" . "name" "scale-in" "hooks" "pre-upgrade" "retries" 0 "command" $drain "env" (merge (dict "INSTALLED_GROUPS" (join " " $installed)) $env)) }}
---
{{- /* A rollback runs the stored hook of an old revision, whose list of installed groups would be outdated. */}}
{{ include "pharos.job" (dict "root" . "name" "rollback" "hooks" "pre-rollback" "retries" 0 "command" $drain "env" (merge (dict "INSTALLED_GROUPS" "") $env)) }}

{{- $added := compact (splitList " " (include "pharos.addedGroups" .)) }}
{{- $source := "" }}
{{- $servers := list (include "pharos.addresses" (list . "nameserver" (include "pharos.nameServerCount" .) 19876)) }}
{{- range .Values.groups }}
{{- $servers = append $servers (include "pharos.addresses" (list $ . $.Values.replicas 20911)) }}
{{- if and (has . $installed) (not (has . $added)) }}
{{- $source = $source | default . }}
{{- end }}
{{- end }}
{{- if and $installed (not $source) }}
{{- fail "this upgrade would remove every existing group; add the new groups first, and remove the old ones in a second upgrade" }}
{{- end }}
{{- if or $added .Values.apply.file }}
---
{{- $env := dict "SERVERS" (join " " $servers | replace ";" " ") "ADDED_GROUPS" (join " " $added) "SOURCE_GROUP" $source }}
{{ include "pharos.job" (dict "root" . "name" "configure" "hooks" "post-install,post-upgrade" "retries" 2 "command" (list "/etc/pharos/scripts/configure") "env" $env "apply" .Values.apply) }}
{{- end }}
