# The same for all pods; statefulset.yaml adds their names. See docs/reference/configuration.md.
tls: {ca: ca.pem}
storage: {dir: /var/lib/quorate/data}
metrics: {listen: "0.0.0.0:7403"}
