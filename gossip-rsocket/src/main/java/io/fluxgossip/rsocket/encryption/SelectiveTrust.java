package io.fluxgossip.rsocket.encryption;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import javax.net.ssl.X509TrustManager;

/** Verifies the certificates of peers, except those that are left to the proof of the cluster key. */
record SelectiveTrust(X509TrustManager authorities, Predicate<X509Certificate> isUnverified)
        implements X509TrustManager {

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        if (!isUnverified.test(chain[0])) {
            authorities.checkClientTrusted(chain, type);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        if (!isUnverified.test(chain[0])) {
            authorities.checkServerTrusted(chain, type);
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return authorities.getAcceptedIssuers();
    }
}
