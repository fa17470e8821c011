# Two instances of the shop. docs/production.md has the profile, and the steps of a rolling update.
services:
  shop-1: &shop
    image: shop:1
    environment:
      SPRING_PROFILES_ACTIVE: production
      GOSSIP_KEY: ${GOSSIP_KEY:?}
      JAVA_TOOL_OPTIONS: -XX:MaxDirectMemorySize=64M --enable-native-access=ALL-UNNAMED
    networks: {default: {aliases: [shop-gossip]}} # The name in seeds-dns.
    mem_limit: 1g
    restart: unless-stopped
    stop_grace_period: 60s
    ports: ["127.0.0.1:8080:8080"]
  shop-2:
    <<: *shop
    ports: ["127.0.0.1:8081:8080"]
