# Three nodes that form the group 'main', whichever of them starts first. Before you apply this file:
#   printf 'k1 = %s\n' "$(openssl rand -base64 32)" >group; printf 'ops = %s\n' "$(openssl rand -hex 32)" >http
#   kubectl create secret generic consort --from-file=group --from-file=http && rm group http
# and set 'image' below to that of your registry. See docs/operations/deployment.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: consort
  labels: {app.kubernetes.io/name: consort}
data:
  # The same files as in the folder etc/ of a node's home.
  org.consort.node.cfg: |
    name = ${env:POD_NAME}
  org.consort.transport.tcp-main.cfg: |
    # The pod's own address, which the other pods dial.
    bind = ${env:POD_IP}
    port = 7800
  org.consort.group-main.cfg: |
    name = main
    # Looks up the addresses of all pods of the service in DNS.
    seeds = dns:consort:7800
    # More than half of 'replicas'. This many nodes have to find each other before they bootstrap the group.
    bootstrap.quorum = 2
    security = encrypted
    # Reads the mounted file directly, so that a change of the Secret needs no restart.
    security.secrets = /run/secrets/consort/group
  org.consort.http.cfg: |
    # Listens on all addresses, because 'kubectl port-forward' connects to the pod's loopback address.
    host = 0.0.0.0
    port = 7880
    credentials = ${env:CONSORT_HOME}/secrets/http
---
apiVersion: v1
kind: Service
metadata:
  name: consort
  labels: {app.kubernetes.io/name: consort}
spec:
  clusterIP: None
  # Nodes have to find each other to become ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: consort}
  ports:
    - {name: group, port: 7800}
---
# The service for HTTP clients. It includes only the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: consort-http
  labels: {app.kubernetes.io/name: consort}
spec:
  selector: {app.kubernetes.io/name: consort}
  ports:
    - {name: http, port: 7880}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: consort
  labels: {app.kubernetes.io/name: consort}
spec:
  # Evicts one node at a time. The next node is evicted only when the previous one is back in its groups, and its vote
  # counts.
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: consort}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: consort
  labels: {app.kubernetes.io/name: consort}
spec:
  serviceName: consort
  replicas: 3
  # Starts all pods at once, because no pod becomes ready before a majority is running.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: consort}
  template:
    metadata:
      labels: {app.kubernetes.io/name: consort}
    spec:
      # Gives the node time to leave its groups, and to save their state.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      # If two of the three pods ran on one machine, its failure would block the group. So the pods need three machines.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: consort}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: consort}
      containers:
        - name: consort
          image: registry.example/consort:0.1.0
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - name: CONSORT_OPTS
              value: -XX:MaxRAMPercentage=50
          ports:
            - {name: group, containerPort: 7800}
            - {name: http, containerPort: 7880}
          # The liveness probe does not depend on the state of the group, because a restart does not repair a network.
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 512Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: home, mountPath: /var/lib/consort}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/consort, readOnly: true}
            - {name: secrets, mountPath: /run/secrets/consort, readOnly: true}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: consort}}
        # Consort refuses a secret that all users can read.
        - {name: secrets, secret: {secretName: consort, defaultMode: 0440}}
  volumeClaimTemplates:
    # A node needs its data directory again when it restarts. A log on disk (quorum.storage = durable) may need more space.
    - metadata: {name: home}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
