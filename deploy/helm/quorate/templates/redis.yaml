{{- if .Values.redis.enabled -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "quorate.metadata" (list . "redis" "-redis") | nindent 2 }}
spec:
  selector:
    {{- include "quorate.labels" (list . "redis") | nindent 4 }}
  ports:
    - {name: redis, port: 6379, targetPort: redis}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "quorate.metadata" (list . "redis" "-redis") | nindent 2 }}
spec:
  replicas: {{ .Values.redis.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0}
  # At a restore, the pods wait for the nodes.
  progressDeadlineSeconds: 86400
  selector:
    matchLabels:
      {{- include "quorate.labels" (list . "redis") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "quorate.labels" (list . "redis") | nindent 8 }}
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp
    spec:
      {{- include "quorate.pod" (list . dict) | nindent 6 }}
      automountServiceAccountToken: false
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "quorate.labels" (list . "redis") | nindent 14 }}
      containers:
        - name: gateway
          command: [kvctl, --token-file=/etc/quorate/user/token]
          args:
            - redis
            - --listen=0.0.0.0:6379
            - --metrics=0.0.0.0:7404
            - --password-file=/etc/quorate/user/passwords
            {{- range .Values.redis.buckets }}
            - --bucket={{ . }}
            {{- end }}
            {{- if .Values.redis.tlsSecret }}
            - --listen-certificate=/etc/quorate/tls/tls.crt
            - --listen-certificate-key=/etc/quorate/tls/tls.key
            {{- else }}
            - --insecure
            {{- end }}
            {{- range .Values.redis.options }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: redis, containerPort: 6379}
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
          resources: {{ toJson .Values.redis.resources }}
          {{- include "quorate.client" . | nindent 10 }}
            {{- if .Values.redis.tlsSecret }}
            - {name: tls, mountPath: /etc/quorate/tls, readOnly: true}
            {{- end }}
      volumes:
        {{- include "quorate.clientVolumes" (list . "redis-gateway" "passwords") | nindent 8 }}
        {{- with .Values.redis.tlsSecret }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
{{- end }}
