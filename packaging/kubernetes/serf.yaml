# A Serf cluster of three pods. docs/operations/containers.md explains how to create the image and the secret "serf".
apiVersion: v1
kind: ConfigMap
metadata:
  name: serf
  labels:
    app.kubernetes.io/name: serf
data:
  # With the long ready_timeout, a pod that cannot join its peers stays unready and stops a rollout.
  agent.json: |
    {
      "retry_interval": "2s",
      "ready_timeout": "8760h",
      "leave_on_terminate": true
    }
---
apiVersion: v1
kind: Service
metadata:
  name: serf
  labels:
    app.kubernetes.io/name: serf
spec:
  # A headless service: its DNS name resolves to the addresses of all pods.
  clusterIP: None
  # A pod becomes ready only after trying to join, so DNS must also list pods that are not ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: serf
  ports:
    - { name: gossip-tcp, port: 7946, protocol: TCP }
    - { name: gossip-udp, port: 7946, protocol: UDP }
    - { name: http, port: 8373, protocol: TCP }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: serf
  labels:
    app.kubernetes.io/name: serf
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: serf
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: serf
  labels:
    app.kubernetes.io/name: serf
spec:
  serviceName: serf
  replicas: 3
  # With OrderedReady, a pod that is waiting for its peers would block them from starting.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: serf
  template:
    metadata:
      labels:
        app.kubernetes.io/name: serf
    spec:
      automountServiceAccountToken: false
      # A service called serf would inject environment variables that begin with SERF_.
      enableServiceLinks: false
      # A graceful leave takes at most 13 s, and event handlers then get up to 10 s.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: serf
          image: serf
          imagePullPolicy: IfNotPresent
          args:
            - agent
            - -node=$(POD_NAME)
            # The brackets are for IPv6, and do no harm with IPv4.
            - -advertise=[$(POD_IP)]:7946
            # All IPv4 and IPv6 addresses. `kubectl port-forward` connects to loopback.
            - -http-addr=[::]:8373
            - -http-name=serf
            - -http-name=serf.$(POD_NAMESPACE)
            - -http-name=serf.$(POD_NAMESPACE).svc
            - -http-name=serf.$(POD_NAMESPACE).svc.cluster.local
            - -http-name=$(POD_NAME).serf
            - -http-name=$(POD_NAME).serf.$(POD_NAMESPACE)
            - -http-name=$(POD_NAME).serf.$(POD_NAMESPACE).svc
            - -http-name=$(POD_NAME).serf.$(POD_NAMESPACE).svc.cluster.local
            - -retry-join=serf.$(POD_NAMESPACE).svc
            # The label prevents a merge if a pod of another Serf cluster reuses one of these IPs.
            - -label=serf.$(POD_NAMESPACE)
            - -config-file=/etc/serf/config/agent.json
            # Optional *.json entries of the Secret, such as the one that enables the read token.
            - -config-dir=/etc/serf/secret
            - -keyring-file=/etc/serf/secret/keyring
            - -rpc-auth-file=/etc/serf/secret/token
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            # For commands in the pod, such as `kubectl exec serf-0 -- serf members`.
            - name: SERF_RPC_AUTH
              valueFrom: { secretKeyRef: { name: serf, key: token } }
          ports:
            - { name: gossip-tcp, containerPort: 7946, protocol: TCP }
            - { name: gossip-udp, containerPort: 7946, protocol: UDP }
            - { name: http, containerPort: 8373, protocol: TCP }
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 5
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
            - { name: config, mountPath: /etc/serf/config, readOnly: true }
            - { name: secret, mountPath: /etc/serf/secret, readOnly: true }
      volumes:
        - name: config
          configMap: { name: serf }
        - name: secret
          # 288 is 0440 in octal: readable by the agent's group (fsGroup).
          secret: { secretName: serf, defaultMode: 288 }
