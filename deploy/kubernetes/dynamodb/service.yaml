apiVersion: v1
kind: Service
metadata:
  name: quorate
spec:
  ports:
    - {name: dynamodb, port: 8000, targetPort: dynamodb}
