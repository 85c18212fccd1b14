{{- $suffixes := list "-ca" }}
{{- range include "quorate.users" . | fromJsonArray }}
  {{- $suffixes = append $suffixes (print "-user-" .name) }}
{{- end }}
{{- range $suffixes }}
---
# The controller fills it, so no rendering changes a key. It outlasts the release, as the claims do.
apiVersion: v1
kind: Secret
metadata:
  {{- include "quorate.metadata" (list $ "credentials" .) | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
type: Opaque
{{- end }}
