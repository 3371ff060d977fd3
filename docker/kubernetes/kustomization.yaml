# Deploys a three-node cluster.
#
# 1. Build the image, push it to a registry that Kubernetes can pull from, and set its name and tag under `images`
# below:
#
#   docker build -f docker/Dockerfile -t REGISTRY/aitta:1 . && docker push REGISTRY/aitta:1
#
# 2. In the target namespace, create Kubernetes secrets for the cluster secret, the client tokens and the TLS
# certificate:
#
#   aitta secret --file secret
#   kubectl create secret generic aitta-secret --from-file=secret
#   aitta token ops admin --file tokens
#   kubectl create secret generic aitta-tokens --from-file=tokens
#   kubectl create secret generic aitta-tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt
#
# The secret aitta-tls has the layout that cert-manager produces. The certificate must be valid for the names that
# clients use: *.aitta-peers.<namespace>.svc.cluster.local and aitta.<namespace>.svc. If you update any of these secrets
# later, the nodes reload it within about a minute, without a restart.
#
# 3. Apply the manifests:
#
#   kubectl apply -k docker/kubernetes
#
# To add nodes, increase `replicas` in the StatefulSet. Leave AITTA_SEEDS unchanged.
#
# To remove nodes, take out one at a time, starting with the highest number. For example, run `aitta leave aitta-4`. As
# soon as that node exits, decrease `replicas` by one; otherwise Kubernetes restarts the pod and it joins the cluster
# again. If `aitta status` then shows the node as unreachable, run `aitta remove aitta-4`. Wait until the removal is
# complete before you remove the next node.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - services.yaml
  - statefulset.yaml
  - disruption.yaml
  - network.yaml
images:
  - name: aitta
    newName: REGISTRY/aitta
    newTag: "1"
