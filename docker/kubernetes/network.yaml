# Opens the HTTP port to all clients, including the restore job, and the peer port only to other nodes. This is defence
# in depth, because peers must also authenticate with the cluster secret.
# To serve Redis clients, set AITTA_REDIS_PORT in statefulset.yaml, and add that port here and to the service `aitta`.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: aitta
  labels: { app.kubernetes.io/name: aitta }
spec:
  podSelector:
    matchLabels: { app.kubernetes.io/name: aitta }
  policyTypes: [Ingress]
  ingress:
    - ports:
        - { protocol: TCP, port: 8080 }
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/name: aitta }
      ports:
        - { protocol: TCP, port: 7600 }
