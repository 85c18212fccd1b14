{{- if .Values.clusterWide.admissionPolicy }}
{{- $name := include "quorate.name" . }}
{{- $global := include "quorate.globalName" . -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: pods.{{ $global }}
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: {{ include "quorate.statefulSets" . }}
  validations:
    # A scale leaves out a zero.
    - expression: >-
        object.spec.?replicas.orValue(0) == 0
        || object.spec.replicas >= oldObject.spec.?replicas.orValue(0)
        || request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ $name }}-controller'
      message: These pods hold data. Lower the chart's values nodes.min and nodes.max, and the controller moves it before it removes them.
    - expression: object.spec.?updateStrategy.?type.orValue('OnDelete') == 'OnDelete'
      message: All zones would restart at once. Keep the strategy OnDelete, under which the controller restarts one pod at a time.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: orphans.{{ $global }}
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [statefulsets]
        resourceNames: {{ include "quorate.statefulSets" . }}
  validations:
    - expression: >-
        oldObject.spec.replicas <= 1
        || request.?options.?propagationPolicy.orValue('') != 'Orphan' && request.?options.?orphanDependents.orValue(false) == false
      message: A new StatefulSet begins with one replica, and would stop the other pods. For larger volumes, set the chart's value volumes.enlargeTo.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: secrets.{{ $global }}
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [secrets]
        resourceNames:
          - {{ $name }}-ca
          {{- range include "quorate.users" . | fromJsonArray }}
          - {{ .secret }}
          {{- end }}
  validations:
    - expression: has(object.data) || !has(oldObject.data)
      message: This would erase credentials that are in use. Apply the chart without replacing its objects.
{{- range list "pods" "orphans" "secrets" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ . }}.{{ $global }}
spec:
  policyName: {{ . }}.{{ $global }}
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels: {kubernetes.io/metadata.name: {{ quote $.Release.Namespace }}}
{{- end }}
{{- end }}
