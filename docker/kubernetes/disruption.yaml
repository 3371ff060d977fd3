# Allows only one pod to be evicted at a time, so that two of a key's three replicas remain available as a quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: aitta
  labels: { app.kubernetes.io/name: aitta }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: aitta }
