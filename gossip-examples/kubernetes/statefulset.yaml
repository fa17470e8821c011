# Three instances of a shop with durable topics, each with a volume of its own. The image needs h2-mvstore, and the
# profile "production" of docs/production.md. Create the cluster key first:
#   kubectl create secret generic shop --from-literal=GOSSIP_KEY=$(openssl rand -base64 32)
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: shop}
spec:
  serviceName: shop-gossip
  # An update stops a pod before it starts its successor, so two of three keep serving.
  replicas: 3
  # After a stop of all pods, they all start together with their volumes.
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
        # Lets the user of the image write to a new volume, and leaves the permissions of existing files as they are.
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: shop}}}
      containers:
        - name: shop
          image: shop:1
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env:
            - {name: SPRING_PROFILES_ACTIVE, value: "production"}
            - {name: FLUXGOSSIP_STORAGE, value: "/var/lib/shop"}
            - {name: JAVA_TOOL_OPTIONS, value: "-XX:MaxDirectMemorySize=64M --enable-native-access=ALL-UNNAMED"}
          envFrom: [{secretRef: {name: shop}}]
          volumeMounts: [{name: data, mountPath: /var/lib/shop}]
          resources:
            limits: {memory: 1Gi}
          readinessProbe: {httpGet: {path: /actuator/health/readiness, port: 8080}}
          lifecycle: {preStop: {sleep: {seconds: 5}}} # Requests still arrive for a moment.
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 1Gi}} # docs/durability.md has the rule for the size.
---
apiVersion: v1
kind: Service
metadata: {name: shop-gossip}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # Pods must meet before they are ready.
  selector: {app: shop}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: shop}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: shop}}}
