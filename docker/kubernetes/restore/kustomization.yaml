# Restores a backup into the running cluster. Set the arguments in job.yaml, and then run:
#
#   kubectl create -k docker/kubernetes/restore
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - job.yaml
components:
  - ../image
  # Enable the next line if the backups are in a bucket.
  # - ../s3
