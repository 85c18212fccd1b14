apiVersion: apps/v1
kind: Deployment
metadata:
  name: quorate
spec:
  # Gateways store nothing. They compete for a busy key, so add more only for capacity.
  replicas: 2
  strategy:
    rollingUpdate: {maxUnavailable: 0}
  template:
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          # Kustomize adds the gateway's labels.
          labelSelector:
            matchLabels: {}
      containers:
        - name: gateway
          image: quorate
          command: [kvctl]
          ports:
            - {name: monitoring, containerPort: 7404}
          startupProbe:
            httpGet: {path: /servingz, port: monitoring}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /servingz, port: monitoring}
            timeoutSeconds: 5
            failureThreshold: 6
          # It also fails while no node answers, which a restart of the gateway would not mend.
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # The Service must stop sending new connections before the port closes.
            preStop:
              exec:
                command: [sleep, "5"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            # Native libraries are unpacked here, so the volume must allow programs.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
