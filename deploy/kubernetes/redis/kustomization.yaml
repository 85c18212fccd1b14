# kubectl apply -k deploy/kubernetes/redis; docs/operate/gateways.md has the steps before it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../gateway
  - service.yaml
patches:
  - path: deployment.yaml
nameSuffix: -redis
labels:
  - pairs:
      app.kubernetes.io/name: quorate-redis
    includeSelectors: true
# The image of the nodes. Set newName to your registry.
images:
  - name: quorate
    newTag: 1.5.0
