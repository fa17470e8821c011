package io.fluxgossip.benchmarks.edge;

import io.fluxgossip.benchmarks.jvm.Certificates;
import io.fluxgossip.benchmarks.jvm.Spread;
import io.fluxgossip.model.Address;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** Measures TLS handshakes with a node, one connection after the other. Client and node run in this process. */
final class Handshakes {

    private static final int PER_TURN = 20;

    private final Address node;
    private final SSLSocketFactory sockets;

    Handshakes(Address node, Certificates certificates) {
        this.node = node;
        try {
            this.sockets = certificates.context().getSocketFactory();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException(missing);
        }
    }

    /** Returns the median rate over the turns, after as many warm-up turns. Discards turns on a slow machine. */
    double perSecond(Calibration calibration, int turns) {
        for (int warmUp = 0; warmUp < turns; warmUp++) {
            turn();
        }
        List<Double> rates = new ArrayList<>();
        for (int tried = 0; rates.size() < turns && tried < 3 * turns; tried++) {
            boolean slow = calibration.isSlow(calibration.nanos());
            double seconds = turn();
            if (!slow && !calibration.isSlow(calibration.nanos())) {
                rates.add(PER_TURN / seconds);
            }
        }
        return new Spread(rates).median();
    }

    private double turn() {
        long begin = System.nanoTime();
        for (int handshake = 0; handshake < PER_TURN; handshake++) {
            shakeHands();
        }
        return (System.nanoTime() - begin) / 1e9;
    }

    /** Performs one handshake. Passes no host name, since Java would then resume the previous session. */
    private void shakeHands() {
        try (Socket plain = new Socket(node.host(), node.port());
                SSLSocket socket = (SSLSocket) sockets.createSocket(plain, null, -1, true)) {
            socket.startHandshake();
        } catch (IOException failed) {
            throw new IllegalStateException("no handshake with " + node, failed);
        }
    }
}
