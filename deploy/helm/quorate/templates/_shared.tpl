{{- define "quorate.name" -}}
{{ eq .Release.Name "quorate" | ternary "quorate" (print .Release.Name "-quorate") }}
{{- end }}

{{- /* For objects without a namespace, whose name has no dot. */}}
{{- define "quorate.globalName" -}}
{{ include "quorate.name" . }}.{{ .Release.Namespace }}
{{- end }}

{{- /* The name differs from that of deploy/kubernetes, whose selectors have no release and would take these pods. */}}
{{- define "quorate.labels" -}}
{{- $root := index . 0 -}}
app.kubernetes.io/name: quorate-cluster
app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end }}

{{- /* Takes the root, the component, and the end of the name. */}}
{{- define "quorate.metadata" -}}
{{- $root := index . 0 -}}
name: {{ include "quorate.name" $root }}{{ index . 2 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "quorate.labels" . | nindent 2 }}
{{- end }}

{{- /* Takes the root, and further labels that the machine must have. */}}
{{- define "quorate.pod" -}}
{{- $values := (index . 0).Values -}}
{{- /* A Service would add variables that begin with QUORATE_, as settings do. */ -}}
enableServiceLinks: false
securityContext: {{ toJson $values.podSecurityContext }}
{{- with merge (index . 1) $values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with $values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with $values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorate.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- /* For a container that runs kvctl with the volumes below. */}}
{{- define "quorate.client" -}}
{{ include "quorate.container" . }}
env:
  - {name: KVCTL_ENDPOINTS, value: "{{ include "quorate.name" . }}:7400"}
  - {name: KVCTL_CA, value: /etc/quorate/user/ca.crt}
volumeMounts:
  - {name: user, mountPath: /etc/quorate/user, readOnly: true}
  - {name: tmp, mountPath: /tmp}
{{- end }}

{{- /* Takes the root, a user, and further files of its Secret. Naming the files holds the pod back until the controller has written them. */}}
{{- define "quorate.clientVolumes" -}}
- name: tmp
  emptyDir: {sizeLimit: 64Mi}
- name: user
  secret:
    secretName: {{ include "quorate.name" (index . 0) }}-user-{{ index . 1 }}
    defaultMode: 288
    items:
      {{- range concat (list "ca.crt" "token") (slice . 2) }}
      - {key: {{ . }}, path: {{ . }}}
      {{- end }}
{{- end }}
