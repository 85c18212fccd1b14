{{- $kinds := dict "redis" (dict "port" 6379 "option" "--password-file" "file" "passwords") }}
{{- $_ := set $kinds "dynamodb" (dict "port" 8000 "option" "--credentials-file" "file" "credentials") }}
{{- range $api, $kind := $kinds }}
{{- $values := get $.Values $api | default dict }}
{{- if $values.enabled }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list $ $api (print "-" $api)) | nindent 2 }}
spec:
  selector:
    {{- include "quorate.labels" (list $ $api) | nindent 4 }}
  ports:
    - {name: {{ $api }}, port: {{ $kind.port }}, targetPort: {{ $api }}}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "quorate.metadata" (list $ $api (print "-" $api)) | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0}
  # At a restore, the pods wait for the nodes.
  progressDeadlineSeconds: 86400
  selector:
    matchLabels:
      {{- include "quorate.labels" (list $ $api) | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "quorate.labels" (list $ $api) | nindent 8 }}
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp
    spec:
      {{- include "quorate.pod" (list $ dict) | nindent 6 }}
      automountServiceAccountToken: false
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "quorate.labels" (list $ $api) | nindent 14 }}
      containers:
        - name: gateway
          command: [kvctl, --token-file=/etc/quorate/user/token]
          args:
            - {{ $api }}
            - --listen=0.0.0.0:{{ $kind.port }}
            - --metrics=0.0.0.0:7404
            - {{ $kind.option }}=/etc/quorate/user/{{ $kind.file }}
            {{- range $values.buckets }}
            - --bucket={{ . }}
            {{- end }}
            {{- with $values.namespace }}
            - --namespace={{ . }}
            {{- end }}
            {{- if $values.tlsSecret }}
            - --listen-certificate=/etc/quorate/tls/tls.crt
            - --listen-certificate-key=/etc/quorate/tls/tls.key
            {{- else }}
            - --insecure
            {{- end }}
            {{- range $values.options }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: {{ $api }}, containerPort: {{ $kind.port }}}
            - {name: monitoring, containerPort: 7404}
          startupProbe:
            httpGet: {path: /servingz, port: monitoring}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /servingz, port: monitoring}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # The Service must stop sending new connections before the port closes.
            preStop:
              exec:
                command: [sleep, "5"]
          resources: {{ toJson $values.resources }}
          {{- include "quorate.client" $ | nindent 10 }}
            {{- if $values.tlsSecret }}
            - {name: tls, mountPath: /etc/quorate/tls, readOnly: true}
            {{- end }}
      volumes:
        {{- include "quorate.clientVolumes" (list $ (print $api "-gateway") $kind.file) | nindent 8 }}
        {{- with $values.tlsSecret }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
{{- end }}
{{- end }}
