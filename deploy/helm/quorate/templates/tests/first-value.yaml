apiVersion: v1
kind: Pod
metadata:
  {{- include "quorate.metadata" (list . "test" "-test") | nindent 2 }}
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  {{- include "quorate.pod" (list . dict) | nindent 2 }}
  automountServiceAccountToken: false
  restartPolicy: Never
  containers:
    - name: test
      command: [sh, -c]
      # Nodes that have just started on a busy machine may refuse a first call.
      args:
        - |
          export KVCTL_TOKEN="$(cat /etc/quorate/user/token)"
          for pause in 0 2 4 8; do
            sleep $pause
            value=$(date +%s)
            kvctl put helm-test "$value" && kvctl get helm-test | grep "$value" && exit 0
          done
          exit 1
      resources: {{ toJson .Values.controller.resources }}
      {{- include "quorate.client" . | nindent 6 }}
  volumes:
    {{- include "quorate.clientVolumes" (list . "helm-test") | nindent 4 }}
