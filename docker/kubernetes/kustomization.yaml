# Deploys a three-node cluster: kubectl apply -k docker/kubernetes
#
# The image, the secrets and the volume for backups must exist first. The page "Docker and Kubernetes" of the
# documentation explains how to create them, and how to scale the cluster and restore a backup.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# This list omits backups.yaml, so that `kubectl delete -k` does not delete the backups.
resources:
  - services.yaml
  - statefulset.yaml
  - disruption.yaml
  - network.yaml
components:
  - image
  # Enable the next line to store backups in a bucket instead of the volume in backups.yaml.
  # - s3
