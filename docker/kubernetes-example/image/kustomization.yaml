# The image of the nodes and of the jobs. Replace REGISTRY with the registry to which you have pushed it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
images:
  - name: aitta
    newName: REGISTRY/aitta
    newTag: 2.2.0
