# Mutual TLS between members, by cert-manager and an issuer with the name shop-ca. Add what is below "patch" to shop.yaml.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: shop-gossip
spec:
  secretName: shop-gossip-tls
  # All pods show this certificate, so its wildcard must match FLUXGOSSIP_NAME below.
  # A running cluster moves in steps, and nodes with durable topics keep their names: docs/security.md.
  dnsNames: ["*.shop"]
  duration: 2160h
  usages: [server auth, client auth]
  issuerRef: {name: shop-ca}
---
# patch
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  template:
    spec:
      containers:
        - name: shop
          env:
            # This replaces the name in shop.yaml. Spring resolves the placeholder.
            - {name: FLUXGOSSIP_NAME, value: "${HOSTNAME}.shop", valueFrom: null}
            - {name: FLUXGOSSIP_SSL_BUNDLE, value: gossip}
            - {name: SPRING_SSL_BUNDLE_PEM_GOSSIP_KEYSTORE_CERTIFICATE, value: /tls/tls.crt}
            - {name: SPRING_SSL_BUNDLE_PEM_GOSSIP_KEYSTORE_PRIVATEKEY, value: /tls/tls.key}
            - {name: SPRING_SSL_BUNDLE_PEM_GOSSIP_TRUSTSTORE_CERTIFICATE, value: /tls/ca.crt}
            - {name: SPRING_SSL_BUNDLE_PEM_GOSSIP_RELOADONUPDATE, value: "true"}
          volumeMounts:
            - {name: tls, mountPath: /tls, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: shop-gossip-tls}
