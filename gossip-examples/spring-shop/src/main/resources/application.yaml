spring:
  application:
    name: shop
  rsocket:
    server:
      transport: websocket
      mapping-path: /rsocket
fluxgossip:
  caches: true
  strict: true
management:
  endpoints:
    web:
      exposure:
        include: health, gossip
  endpoint:
    health:
      probes:
        enabled: true
      group:
        readiness:
          include: readinessState, gossip
shop:
  database: ${java.io.tmpdir}/flux-gossip-shop
