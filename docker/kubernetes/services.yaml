# This headless service gives each pod a stable DNS name. It also publishes pods that are not ready, because the nodes
# of a new cluster must find each other before they can become ready.
apiVersion: v1
kind: Service
metadata:
  name: aitta-peers
  labels: { app.kubernetes.io/name: aitta }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: aitta }
  ports:
    - { name: peers, port: 7600, targetPort: peers }
    - { name: https, port: 8080, targetPort: https }
---
# Clients connect to this service, which routes to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: aitta
  labels: { app.kubernetes.io/name: aitta }
spec:
  selector: { app.kubernetes.io/name: aitta }
  ports:
    - { name: https, port: 8080, targetPort: https }
