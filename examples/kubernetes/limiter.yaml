# An application that embeds the library. docs/operations/containers.md explains how to create the image and the Secret.
apiVersion: v1
kind: Service
metadata:
  name: limiter-gossip
spec:
  # For discovery. A pod is ready only after it has joined, so DNS must list pods that are not ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: limiter }
---
apiVersion: v1
kind: Service
metadata:
  name: limiter
spec:
  # For traffic, which only ready pods receive.
  selector: { app.kubernetes.io/name: limiter }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: limiter
spec:
  replicas: 3
  strategy:
    # One new pod at a time: two pods with the same wrong key would join each other and become ready.
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app.kubernetes.io/name: limiter }
  template:
    metadata:
      labels: { app.kubernetes.io/name: limiter }
    spec:
      automountServiceAccountToken: false
      # 5 s for the drain, up to 10 s for open requests, and up to 13 s for the leave.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        # Lets the pod read the Secret.
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: app
          image: serf-example
          imagePullPolicy: IfNotPresent
          command: [node, limiter.mjs]
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
          ports:
            - { name: http, containerPort: 8080 }
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
          resources:
            requests: { cpu: 50m, memory: 96Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: secret, mountPath: /etc/limiter, readOnly: true }
      volumes:
        - name: secret
          secret: { secretName: limiter, defaultMode: 288 }
