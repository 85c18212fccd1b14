# Completes ../gateway/deployment.yaml.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: quorate
spec:
  template:
    spec:
      containers:
        - name: gateway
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
          # The heap has 512 MiB. Buffers are outside it, and so are up to four scripts, each of which can briefly take 350 MiB before it is stopped.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 3Gi}
          volumeMounts:
            # Without subPath, so that the gateway sees a changed secret.
            - {name: secrets, mountPath: /etc/quorate/redis, readOnly: true}
      volumes:
        - name: secrets
          projected:
            # 0440: root and the group of fsGroup.
            defaultMode: 288
            sources:
              - secret: {name: quorate-redis}
              - secret: {name: quorate-redis-tls}
