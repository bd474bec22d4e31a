# An idle pod, from which the Kubernetes test sends requests to Services.
apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  terminationGracePeriodSeconds: 1
  containers:
    - name: client
      image: serf-example
      imagePullPolicy: IfNotPresent
      command: [sleep, "3600"]
      resources:
        requests: { cpu: 50m }
      securityContext:
        runAsNonRoot: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
        seccompProfile: { type: RuntimeDefault }
