package io.fluxgossip.rsocket.manual;

import io.fluxgossip.Seeds;
import io.fluxgossip.rsocket.RSocketGossip;
import io.fluxgossip.rsocket.secret.Keyring;
import io.fluxgossip.rsocket.tls.Tls;
import java.nio.file.Path;

/** The examples of TLS and cluster keys from the documentation, as compiled code. {@code DocsTest} compares the two. */
final class TlsRecipes {

    private TlsRecipes() {}

    static RSocketGossip pem() {
        // docs begin
        Tls tls = Tls.pem(Path.of("tls.crt"), Path.of("tls.key"), Path.of("ca.crt"));
        RSocketGossip node = RSocketGossip.cluster("shop").name("shop-1").tls(tls);
        // docs end
        return node;
    }

    static RSocketGossip kubernetes(String pod) {
        // docs begin
        Path secret = Path.of("/tls");
        RSocketGossip node = RSocketGossip.cluster("shop")
                .name(pod + ".shop")
                .bind("0.0.0.0", 7400)
                .seeds(Seeds.dns("shop-gossip", 7400))
                .tls(Tls.pem(secret.resolve("tls.crt"), secret.resolve("tls.key"), secret.resolve("ca.crt")));
        // docs end
        return node;
    }

    static RSocketGossip secret() {
        // docs begin
        Keyring keys = Keyring.of(System.getenv("CLUSTER_KEY")); // io.fluxgossip.rsocket.secret
        RSocketGossip node = RSocketGossip.cluster("shop").name("shop-1").secret(keys);
        // docs end
        return node;
    }

    static void rotate(Keyring keys, String old, String fresh) {
        // docs begin
        keys.replace(old, fresh); // accepted
        keys.replace(fresh, old); // used
        keys.replace(fresh); // connections with the old key end within 2 s
        // docs end
    }
}
