# Gives each pod its name, also before it is ready: it needs its peers to become so.
apiVersion: v1
kind: Service
metadata:
  name: quorate-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {name: client, port: 7400}
    - {name: peer, port: 7401}
    - {name: admin, port: 7402}
    - {name: monitoring, port: 7403}
---
# The seed for programs: gRPC tries its addresses in turn, and SDKs then connect to the pods by name. It has unready pods too,
# since a node that restores data is not ready, and serves. After a replacement that is true of all nodes.
apiVersion: v1
kind: Service
metadata:
  name: quorate
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {name: client, port: 7400}
