# kubectl apply -k deploy/kubernetes; docs/operate/kubernetes.md has the steps before and after it.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - statefulset.yaml
  - services.yaml
  - disruption-budget.yaml
labels:
  - pairs:
      app.kubernetes.io/name: quorate
    includeSelectors: true
# Its name ends in a hash of the file, so a change restarts the pods, one at a time.
configMapGenerator:
  - name: quorate
    files:
      - kvnode.yaml
# Built from distribution/Dockerfile. Set newName to your registry.
images:
  - name: quorate
    newTag: 1.5.0
