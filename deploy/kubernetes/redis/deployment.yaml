apiVersion: apps/v1
kind: Deployment
metadata:
  name: quorate-redis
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
          labelSelector:
            matchLabels: {app.kubernetes.io/name: quorate-redis}
      containers:
        - name: gateway
          image: quorate
          command: [kvctl]
          # Add --independent-keys if the application's libraries need it, and another --bucket for each further database.
          args:
            - redis
            - --bucket=web
            - --endpoints=quorate:7400
            - --ca=/etc/quorate/redis/ca.crt
            - --token-file=/etc/quorate/redis/token
            - --listen=0.0.0.0:6379
            - --password-file=/etc/quorate/redis/passwords
            - --listen-certificate=/etc/quorate/redis/tls.crt
            - --listen-certificate-key=/etc/quorate/redis/tls.key
            - --metrics=0.0.0.0:7404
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
          # The heap has 512 MiB. Buffers are outside it, and so are up to four scripts, each of which can briefly take 350 MiB before it is stopped.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 3Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            # Without subPath, so that the gateway sees a changed secret.
            - {name: secrets, mountPath: /etc/quorate/redis, readOnly: true}
            # Lua's native library is unpacked here, so the volume must allow programs.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secrets
          projected:
            # 0440: root and the group of fsGroup.
            defaultMode: 288
            sources:
              - secret: {name: quorate-redis}
              - secret: {name: quorate-redis-tls}
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
