package io.fluxgossip.benchmarks.edge;

import io.fluxgossip.benchmarks.jvm.Certificates;
import io.fluxgossip.benchmarks.jvm.Spread;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/**
 * Measures the contenders in turn, in short slices, so that changes in the machine's load affect all of them. A turn is
 * discarded if the machine was slow before or after one of its slices.
 */
public final class EdgeTrial implements AutoCloseable {

    /** What is compared. */
    public enum Contender {
        /** Two nodes of this project. */
        NODES,
        /** Two nodes with mutual TLS. */
        TLS,
        /** RSocket, fire-and-forget. */
        RSOCKET,
        /** Length-prefixed frames on Reactor Netty. */
        TCP
    }

    /** Unmeasured single updates for each measured one. Nodes need some 8,000 until their code is compiled. */
    private static final int WARM_UP_SINGLES = 30;

    private final Map<Contender, Way> ways = new EnumMap<>(Contender.class);
    private final Calibration calibration = new Calibration();
    private final Handshakes handshakes;

    EdgeTrial(boolean withTcp) throws TimeoutException {
        Certificates certificates = new Certificates();
        NodesWay encrypted = new NodesWay((name, node) -> node.tls(certificates.tls(name)));
        handshakes = new Handshakes(encrypted.address(), certificates);
        ways.put(Contender.NODES, new NodesWay((name, node) -> node));
        ways.put(Contender.TLS, encrypted);
        ways.put(Contender.RSOCKET, new RSocketWay());
        if (withTcp) {
            ways.put(Contender.TCP, new TcpWay());
        }
        for (int i = 0; i < 1_000; i++) {
            calibration.nanos();
        }
    }

    /** The time of each slice in seconds, by contender. Equal indexes belong to the same turn. */
    public record Slices(Map<Contender, List<Double>> seconds) {

        static Slices none() {
            return new Slices(new EnumMap<>(Contender.class));
        }

        List<Double> of(Contender contender) {
            return seconds.computeIfAbsent(contender, none -> new ArrayList<>());
        }

        /** Returns the median time of a contender, in seconds. */
        public double median(Contender contender) {
            return new Spread(of(contender)).median();
        }

        /** Returns the time of another contender divided by that of the nodes, for each turn. */
        public Spread speedUpOver(Contender floor) {
            return ratios(floor, Contender.NODES);
        }

        /** Returns the time of the nodes divided by that of another contender, for each turn. */
        public Spread slowDownFrom(Contender floor) {
            return ratios(Contender.NODES, floor);
        }

        private Spread ratios(Contender longer, Contender shorter) {
            List<Double> above = of(longer);
            List<Double> below = of(shorter);
            return new Spread(IntStream.range(0, turns())
                    .mapToObj(turn -> above.get(turn) / below.get(turn))
                    .toList());
        }

        int turns() {
            return of(Contender.NODES).size();
        }
    }

    /** Sends unmeasured bursts, so that the code of all loads is compiled before any is measured. */
    void warmUp(Load load, int turns) throws TimeoutException {
        warmUp(turns, way -> way.carry(load));
    }

    /** Measures bursts until this many turns are kept, or three times as many have been tried. */
    Slices bursts(Load load, int turns) throws TimeoutException {
        return turns(turns, way -> way.carry(load));
    }

    /** Measures single updates, after a warm-up. */
    Slices singles(Load load, int turns) throws TimeoutException {
        warmUp(WARM_UP_SINGLES * turns, way -> way.carryOne(load));
        return turns(turns, way -> way.carryOne(load));
    }

    /** Returns the number of sequential full TLS handshakes with a node per second. */
    double handshakes(int turns) {
        return handshakes.perSecond(calibration, turns);
    }

    private interface Slice {
        long of(Way way) throws TimeoutException;
    }

    private void warmUp(int turns, Slice slice) throws TimeoutException {
        for (int turn = 0; turn < turns; turn++) {
            for (Way way : ways.values()) {
                slice.of(way);
            }
        }
    }

    private Slices turns(int turns, Slice slice) throws TimeoutException {
        Slices kept = Slices.none();
        ways.keySet().forEach(contender -> kept.seconds().put(contender, new ArrayList<>()));
        for (int tried = 0; kept.turns() < turns && tried < 3 * turns; tried++) {
            Map<Contender, Double> turn = new EnumMap<>(Contender.class);
            boolean slow = calibration.isSlow(calibration.nanos());
            for (Contender contender : inTurn(tried)) {
                long begin = System.nanoTime();
                turn.put(contender, (slice.of(way(contender)) - begin) / 1e9);
                slow |= calibration.isSlow(calibration.nanos());
            }
            if (!slow) {
                turn.forEach((contender, seconds) -> kept.of(contender).add(seconds));
            }
        }
        return kept;
    }

    private Way way(Contender contender) {
        return Objects.requireNonNull(ways.get(contender), "no way for the contender");
    }

    /** Rotates the order, so that each contender is first equally often. */
    private List<Contender> inTurn(int turn) {
        List<Contender> order = new ArrayList<>(ways.keySet());
        Collections.rotate(order, turn);
        return order;
    }

    @Override
    public void close() {
        ways.values().forEach(Way::close);
    }
}
