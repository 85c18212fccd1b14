{{- /* Each of these gives JSON. */}}

{{- define "quorate.racks" -}}
{{- $racks := list }}
{{- $zones := .Values.zones | toStrings | sortAlpha | default (list "") }}
{{- range $index, $zone := $zones }}
  {{- $suffix := empty $zone | ternary "" (print "-" (regexReplaceAll "[_.]" (lower $zone) "-")) }}
  {{- $founders := div (sub (add $.Values.nodes.min (len $zones)) (add1 $index)) (len $zones) }}
  {{- $set := print (include "quorate.name" $) $suffix }}
  {{- $racks = append $racks (dict "name" ($zone | default "rack1") "zone" $zone "suffix" $suffix "statefulSet" $set "founders" $founders) }}
{{- end }}
{{- toJson $racks }}
{{- end }}

{{- define "quorate.statefulSets" -}}
{{- $names := list }}
{{- range include "quorate.racks" . | fromJsonArray }}
  {{- $names = append $names .statefulSet }}
{{- end }}
{{- toJson $names }}
{{- end }}

{{- /* Those of the values, and those of the chart's own pods. */}}
{{- define "quorate.users" -}}
{{- $users := deepCopy .Values.users }}
{{- $_ := set $users "helm-test" (dict "write" (list "default/helm-test")) }}
{{- if .Values.snapshots.schedule }}
  {{- $_ := set $users "snapshot-job" (dict "admin" true) }}
{{- end }}
{{- if .Values.redis.enabled }}
  {{- $_ := set $users "redis-gateway" (dict "write" .Values.redis.buckets "password" true) }}
{{- end }}
{{- if (.Values.dynamodb).enabled }}
  {{- $_ := set $users "dynamodb-gateway" (dict "admin" true "credentials" true) }}
{{- end }}
{{- $all := list }}
{{- range $name, $rights := $users }}
  {{- $all = append $all (merge (dict "name" $name "secret" (print (include "quorate.name" $) "-user-" $name)) $rights) }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{- define "quorate.buckets" -}}
{{- $buckets := deepCopy .Values.buckets }}
{{- range .Values.redis.enabled | ternary .Values.redis.buckets list }}
  {{- $buckets = merge $buckets (dict . (dict "type" "linearizable")) }}
{{- end }}
{{- $all := list }}
{{- range $name, $settings := $buckets }}
  {{- $indexes := list }}
  {{- range $index, $fieldsByRole := $settings.indexes }}
    {{- $fields := list }}
    {{- range $role, $names := $fieldsByRole }}
      {{- range $names }}
        {{- $fields = append $fields (print $role "=" .) }}
      {{- end }}
    {{- end }}
    {{- $indexes = append $indexes (dict "name" $index "fields" $fields) }}
  {{- end }}
  {{- $options := include "quorate.options" (omit $settings "indexes") | fromJsonArray }}
  {{- $all = append $all (dict "name" $name "options" $options "indexes" $indexes) }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{- /* Turns {joinAfter: 2m} into [--join-after=2m]. Printed directly, a million would be 1e+06. */}}
{{- define "quorate.options" -}}
{{- $options := list }}
{{- range $name, $value := . }}
  {{- $options = append $options (printf "--%s=%s" (kebabcase $name) (kindIs "string" $value | ternary $value (toJson $value))) }}
{{- end }}
{{- toJson $options }}
{{- end }}

{{- /* It changes with any value, and so restarts the controller, whose readiness ends helm's --wait. */}}
{{- define "quorate.hash" -}}
{{ list .Values .Chart.Version .Chart.AppVersion | toJson | sha256sum | trunc 16 | quote }}
{{- end }}

{{- /* What the controller reads. */}}
{{- define "quorate.installation" -}}
{{- $name := include "quorate.name" . }}
{{- $nodes := .Values.nodes }}
{{- $settings := merge (dict "least" $nodes.min "most" ($nodes.max | default $nodes.min) "replaceAfter" $nodes.replaceAfter) .Values.autoscaling -}}
{
  "name": {{ quote $name }},
  "selector": "app.kubernetes.io/name=quorate-cluster,app.kubernetes.io/instance={{ .Release.Name }},app.kubernetes.io/component=node",
  "values": {{ include "quorate.hash" . }},
  "racks": {{ include "quorate.racks" . }},
  "snapshot": {{ toJson .Values.restore.snapshot }},
  {{- if .Values.restore.snapshot }}
  "initOptions": {{ toJson .Values.restore.options }},
  {{- else }}
  "initOptions": {{ include "quorate.options" (dict "name" $name "slots" .Values.slots) }},
  {{- end }}
  "settings": {{ include "quorate.options" $settings }},
  "buckets": {{ include "quorate.buckets" . }},
  "users": {{ include "quorate.users" . }},
  "claimSize": {{ toJson .Values.volumes.enlargeTo }},
  "readsNodes": {{ .Values.clusterWide.readNodes }},
  "keepsClaims": {{ eq (toJson .Values.volumes.deleteClaims) "false" }},
  "localDrivers": {{ toJson .Values.volumes.localDrivers }}
}
{{- end }}
