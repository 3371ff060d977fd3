# Stores the backups in an S3-compatible bucket instead of the volume in backups.yaml. To use it, set the bucket below,
# and enable this component in ../kustomization.yaml and ../restore/kustomization.yaml.
#
# The secret aitta-s3 holds the variables of the AWS SDK, such as AWS_ENDPOINT_URL and AWS_ACCESS_KEY_ID.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: StatefulSet, name: aitta }
    patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: aitta }
      spec:
        template:
          spec:
            containers:
              - name: aitta
                env:
                  - { name: AITTA_BACKUP_DIR, value: "s3://BUCKET/PREFIX" }
                envFrom:
                  - secretRef: { name: aitta-s3 }
                volumeMounts:
                  - { mountPath: /backups, $patch: delete }
            volumes:
              - { name: backups, $patch: delete }
  - target: { kind: Job, name: aitta-restore }
    patch: |
      apiVersion: batch/v1
      kind: Job
      metadata: { name: aitta-restore }
      spec:
        template:
          spec:
            containers:
              - name: restore
                envFrom:
                  - secretRef: { name: aitta-s3 }
                volumeMounts:
                  - { mountPath: /backups, $patch: delete }
            volumes:
              - { name: backups, $patch: delete }
