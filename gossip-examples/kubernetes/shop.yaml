# Three instances of the shop that find each other by the headless Service shop-gossip. docs/production.md has the reasons.
#   mvn install -pl gossip-examples/spring-shop -am -Pquick
#   mvn -pl gossip-examples/spring-shop -Pquick spring-boot:build-image -Dspring-boot.build-image.imageName=spring-shop:latest
#   kubectl apply -f gossip-examples/kubernetes/shop.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
  labels: {app: shop}
spec:
  replicas: 3
  selector:
    matchLabels: {app: shop}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  template:
    metadata:
      labels: {app: shop}
    spec:
      # For requests and writes that are under way; a node leaves within seconds.
      terminationGracePeriodSeconds: 60
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}} # For the pod policy "restricted".
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: shop}}}
      containers:
        - name: shop
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          image: spring-shop:latest
          # The tag latest would be pulled from a registry. Load the local image instead, as with kind load docker-image.
          imagePullPolicy: IfNotPresent
          ports:
            - {name: http, containerPort: 8080}
            - {name: gossip, containerPort: 7400}
          env:
            # The buildpack's 10 MB are little for Netty.
            - name: JAVA_TOOL_OPTIONS
              value: -XX:MaxDirectMemorySize=64M --enable-native-access=ALL-UNNAMED
            - name: FLUXGOSSIP_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: FLUXGOSSIP_BIND
              value: 0.0.0.0:7400
            - name: FLUXGOSSIP_SEEDSDNS
              value: shop-gossip:7400
            # kubectl create secret generic shop --from-literal=GOSSIP_KEY=$(openssl rand -base64 32)
            - name: FLUXGOSSIP_KEYS
              valueFrom: {secretKeyRef: {name: shop, key: GOSSIP_KEY}}
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 5
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            initialDelaySeconds: 30
          lifecycle:
            # Until all proxies have heard that this pod takes no more requests.
            preStop: {sleep: {seconds: 5}}
          # The buildpack first sets aside 240 MB for code, 1 MB for each of up to 250 threads, metaspace and direct memory:
          # https://paketo.io/docs/reference/java-reference/#memory-calculator
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
---
# For members: a name with the address of each pod, also of those that are not ready, since they must meet to get ready.
apiVersion: v1
kind: Service
metadata:
  name: shop-gossip
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: shop}
  ports:
    - {name: gossip, port: 7400}
---
# For visitors.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: {app: shop}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# The state survives as long as one pod is running.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: shop}
---
# Only members reach the port of members.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop-gossip
spec:
  podSelector:
    matchLabels: {app: shop}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: shop}
      ports:
        - {port: 7400}
    - ports:
        - {port: 8080}
