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
          args:
            - dynamodb
            - --namespace=dynamodb
            - --endpoints=quorate:7400
            - --ca=/etc/quorate/dynamodb/ca.crt
            - --token-file=/etc/quorate/dynamodb/token
            - --listen=0.0.0.0:8000
            - --credentials-file=/etc/quorate/dynamodb/credentials
            - --listen-certificate=/etc/quorate/dynamodb/tls.crt
            - --listen-certificate-key=/etc/quorate/dynamodb/tls.key
            - --metrics=0.0.0.0:7404
          ports:
            - {name: dynamodb, containerPort: 8000}
          # The heap has 512 MiB. Answers wait in buffers outside it.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1536Mi}
          volumeMounts:
            # Without subPath, so that the gateway sees a changed secret.
            - {name: secrets, mountPath: /etc/quorate/dynamodb, readOnly: true}
      volumes:
        - name: secrets
          projected:
            # 0440: root and the group of fsGroup.
            defaultMode: 288
            sources:
              - secret: {name: quorate-dynamodb}
              - secret: {name: quorate-dynamodb-tls}
