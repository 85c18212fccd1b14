apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "quorate.metadata" (list . "controller" "-controller") | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  # The pod is ready only when all nodes have restarted, or have fetched a snapshot.
  progressDeadlineSeconds: 86400
  selector:
    matchLabels:
      {{- include "quorate.labels" (list . "controller") | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "quorate.labels" (list . "controller") | nindent 8 }}
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: tmp
        quorate.dev/installation: |
          {{- include "quorate.installation" . | nindent 10 }}
    spec:
      {{- include "quorate.pod" (list . dict) | nindent 6 }}
      serviceAccountName: {{ include "quorate.name" . }}-controller
      containers:
        - name: controller
          {{- include "quorate.container" . | nindent 10 }}
          command: [kvctl]
          args:
            - autoscale
            - run
            - --machines=kubernetes
            - --installation=/etc/quorate/controller/installation.json
            - --metrics=0.0.0.0:7404
            - --act
            {{- range .Values.controller.options }}
            - {{ quote . }}
            {{- end }}
          ports:
            - {name: monitoring, containerPort: 7404}
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            periodSeconds: 2
            timeoutSeconds: 5
          resources: {{ toJson .Values.controller.resources }}
          volumeMounts:
            - {name: installation, mountPath: /etc/quorate/controller, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: installation
          downwardAPI:
            items:
              - path: installation.json
                fieldRef: {apiVersion: v1, fieldPath: "metadata.annotations['quorate.dev/installation']"}
        # In memory, since it has a copy of the CA's key.
        - name: tmp
          emptyDir: {medium: Memory, sizeLimit: 64Mi}
