{{- if .Values.snapshots.schedule -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "quorate.metadata" (list . "snapshots" "-snapshots") | nindent 2 }}
spec:
  schedule: {{ quote .Values.snapshots.schedule }}
  # A job whose machine has died never ends, and Forbid would skip all later ones.
  concurrencyPolicy: Replace
  jobTemplate:
    spec:
      backoffLimit: 3
      # With this code, the snapshot is stored and can be restored. A repetition would store another one.
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes: {operator: In, values: [9]}
      template:
        metadata:
          labels:
            {{- include "quorate.labels" (list . "snapshots") | nindent 12 }}
        spec:
          {{- include "quorate.pod" (list . dict) | nindent 10 }}
          automountServiceAccountToken: false
          restartPolicy: Never
          containers:
            - name: snapshot
              command: [kvctl, --token-file=/etc/quorate/user/token]
              args: [snapshot, create, --upload, --keep={{ .Values.snapshots.keep }}]
              resources: {{ toJson .Values.controller.resources }}
              {{- include "quorate.client" . | nindent 14 }}
          volumes:
            {{- include "quorate.clientVolumes" (list . "snapshot-job") | nindent 12 }}
{{- end }}
