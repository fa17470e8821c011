package io.fluxgossip.benchmarks.edge;

import io.fluxgossip.benchmarks.jvm.Certificates;
import io.fluxgossip.benchmarks.jvm.Figure;
import io.fluxgossip.benchmarks.jvm.Turns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Measures bursts between two nodes, between two with mutual TLS, and over plain RSocket. They take turns, so that
 * changes in the machine's load affect all of them. A turn is discarded if the machine was slow before or after one of
 * its bursts.
 */
public final class BurstTrial {

    public static final List<Load> LOADS = List.of(
            new Load(100_000, 100_000, 64),
            new Load(100_000, 1_000, 64),
            new Load(20_000, 20_000, 1_024),
            new Load(20_000, 1_000, 1_024));

    private static final Figure PLAIN = new Figure("Updates/s");
    private static final Figure TLS = new Figure("With mutual TLS");
    private static final Figure RATIO = new Figure("Nodes / plain RSocket");
    private static final Figure RSOCKET = new Figure("Plain RSocket");

    /** Number of turns that warm up, and that are measured. Up to three times as many are tried. */
    private static final int TURNS = 12;

    private final Calibration calibration = new Calibration();
    private final Map<Figure, Way> ways = new LinkedHashMap<>();

    private BurstTrial() throws TimeoutException {
        Certificates certificates = new Certificates();
        ways.put(PLAIN, new NodesWay((_, node) -> node));
        ways.put(TLS, new NodesWay((name, node) -> node.tls(certificates.tls(name))));
        ways.put(RSOCKET, new RSocketWay());
        for (int i = 0; i < 1_000; i++) {
            calibration.nanos();
        }
    }

    /** The argument names one of the {@link #LOADS}. */
    public static void main(String[] args) throws TimeoutException {
        BurstTrial trial = new BurstTrial();
        try {
            trial.measure(LOADS.stream()
                    .filter(load -> load.toString().equals(args[0]))
                    .findAny()
                    .orElseThrow());
        } finally {
            trial.ways.values().forEach(Way::close);
        }
        System.exit(0);
    }

    private void measure(Load load) throws TimeoutException {
        for (int turn = 0; turn < TURNS; turn++) {
            ratesInTurn(load, turn);
        }
        List<Map<Figure, Double>> kept = new ArrayList<>();
        for (int turn = 0; kept.size() < TURNS && turn < 3 * TURNS; turn++) {
            ratesInTurn(load, turn).ifPresent(kept::add);
        }
        Turns turns = new Turns(kept);
        PLAIN.print(turns.spread(PLAIN).median());
        TLS.print(turns.spread(TLS).median());
        RATIO.print(turns.spread(PLAIN).median() / turns.spread(RSOCKET).median());
    }

    /** Returns nothing if the machine was slow. Each way is first equally often. */
    private Optional<Map<Figure, Double>> ratesInTurn(Load load, int turn) throws TimeoutException {
        List<Map.Entry<Figure, Way>> order = new ArrayList<>(ways.entrySet());
        Collections.rotate(order, turn);
        Map<Figure, Double> rates = new LinkedHashMap<>();
        boolean wasSlow = calibration.isSlow(calibration.nanos());
        for (Map.Entry<Figure, Way> way : order) {
            long beginNanos = System.nanoTime();
            rates.put(way.getKey(), load.updates() * 1e9 / (way.getValue().carry(load) - beginNanos));
            wasSlow |= calibration.isSlow(calibration.nanos());
        }
        return wasSlow ? Optional.empty() : Optional.of(rates);
    }
}
