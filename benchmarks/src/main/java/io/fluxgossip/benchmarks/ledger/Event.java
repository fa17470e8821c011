package io.fluxgossip.benchmarks.ledger;

import io.fluxgossip.Ack;
import io.fluxgossip.model.Mode;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** The events whose costs the ledger measures. Their scenarios describe them. */
@SuppressWarnings("ImmutableEnumChecker") // The scenarios have no state.
public enum Event {
    COLD_START(false, cluster -> Scenarios.coldStart(cluster, 3)),
    COLD_START_ONE_SEED(false, cluster -> Scenarios.coldStart(cluster, 1)),
    AFTER_AGREEMENT(false, Scenarios::afterAgreement),
    IDLE(false, cluster -> Scenarios.idle(cluster, 1)),
    IDLE_50_TOPICS(false, cluster -> Scenarios.idle(cluster, 50)),
    JOIN(false, Scenarios::join),
    JOIN_AFTER_CRASH(true, Scenarios::joinAfterCrash),
    SCALE_OUT(false, Scenarios::scaleOut),
    ROLLING_UPDATE(false, Scenarios::rollingUpdate),
    SHORT_ABSENCE(true, cluster -> Scenarios.absence(cluster, 8)),
    LONG_ABSENCE(true, cluster -> Scenarios.absence(cluster, 120)),
    CRASH(true, Scenarios::crash),
    DEAD_ADDRESS(true, Scenarios::deadAddress),
    THIRD_CRASHES(true, Scenarios::thirdCrashes),
    THIRD_CUT_OFF(true, Scenarios::thirdCutOff),
    HEAL(true, cluster -> Scenarios.heal(cluster, 0)),
    HEAL_WITH_WRITES(true, cluster -> Scenarios.heal(cluster, 1_200)),
    ONE_WRITER(false, Scenarios::oneWriter),
    PRESENCE_SYNC(false, cluster -> Scenarios.presence(cluster, Mode.sync())),
    PRESENCE_ASYNC(false, cluster -> Scenarios.presence(cluster, Scenarios.ASYNC)),
    MODE_SWITCH(false, Scenarios::modeSwitch),
    EXPIRY(false, Scenarios::expiry),
    ACK_ALL(false, cluster -> Scenarios.acknowledgedWrites(cluster, Ack.all())),
    ACK_TWO(false, cluster -> Scenarios.acknowledgedWrites(cluster, Ack.of(2))),
    ALL_SUBSCRIBE(false, Scenarios::allSubscribe),
    ALL_CHECK_STALENESS(Scenarios::allCheckStaleness, 3, 25, 100),
    SINGLETON_START(false, Scenarios::singletonStart),
    SINGLETON_JOIN(false, Scenarios::singletonJoin),
    HEAP(false, Scenarios::heap),
    USE_PRESENCE_SYNC(UseScenario.of(Use.PRESENCE, Mode.sync()), 3, 40),
    USE_PRESENCE_ASYNC(UseScenario.of(Use.PRESENCE, Scenarios.ASYNC), 3, 40),
    USE_FLAGS_SYNC(UseScenario.of(Use.FLAGS, Mode.sync()), 3, 40),
    USE_FLAGS_ASYNC(UseScenario.of(Use.FLAGS, Scenarios.ASYNC), 3, 40),
    USE_REGISTRY_SYNC(UseScenario.of(Use.REGISTRY, Mode.sync()), 3, 40),
    USE_REGISTRY_ASYNC(UseScenario.of(Use.REGISTRY, Scenarios.ASYNC), 3, 40),
    USE_PRICES_SYNC(UseScenario.of(Use.PRICES, Mode.sync()), 3, 40),
    USE_PRICES_ASYNC(UseScenario.of(Use.PRICES, Scenarios.ASYNC), 3, 40),
    USE_CACHES_SYNC(UseScenario.of(Use.INVALIDATION, Mode.sync()), 3, 40),
    USE_CACHES_ASYNC(UseScenario.of(Use.INVALIDATION, Scenarios.ASYNC), 3, 40),
    OPEN_AND_CLOSE(FewHolders::openAndClose, 10, 100, 200),
    ONE_ROOM_SYNC(cluster -> FewHolders.staleness(cluster, Mode.sync(), 1), 3, 100),
    ONE_ROOM_ASYNC(cluster -> FewHolders.staleness(cluster, Scenarios.ASYNC, 1), 3, 100),
    MANY_ROOMS_SYNC(cluster -> FewHolders.staleness(cluster, Mode.sync(), 24), 3, 100),
    MANY_ROOMS_ASYNC(cluster -> FewHolders.staleness(cluster, Scenarios.ASYNC, 24), 3, 100),
    JOIN_WITH_STATE(Scenarios::joinWithState, 3, 40),
    LINE_OUTAGE(ThinLine::outage, 3, 6),
    LINE_BUSIEST_KEY(ThinLine::busiestKey, 3, 6),
    LINE_SYNC_50_NEAR(ThinLine.loaded(Mode.sync(), 50, 2), 3, 6, 40),
    LINE_SYNC_50_FAR(ThinLine.loaded(Mode.sync(), 50, 200), 3, 6, 40),
    LINE_SYNC_75_NEAR(ThinLine.loaded(Mode.sync(), 75, 2), 3, 6, 40),
    LINE_SYNC_75_FAR(ThinLine.loaded(Mode.sync(), 75, 200), 3, 6, 40),
    LINE_SYNC_300_NEAR(ThinLine.loaded(Mode.sync(), 300, 2), 3, 6, 40),
    LINE_SYNC_300_FAR(ThinLine.loaded(Mode.sync(), 300, 200), 3, 6, 40),
    LINE_ASYNC_50_NEAR(ThinLine.loaded(Scenarios.ASYNC, 50, 2), 3, 6, 40),
    LINE_ASYNC_50_FAR(ThinLine.loaded(Scenarios.ASYNC, 50, 200), 3, 6, 40),
    LINE_ASYNC_75_NEAR(ThinLine.loaded(Scenarios.ASYNC, 75, 2), 3, 6, 40),
    LINE_ASYNC_75_FAR(ThinLine.loaded(Scenarios.ASYNC, 75, 200), 3, 6, 40),
    LINE_ASYNC_300_NEAR(ThinLine.loaded(Scenarios.ASYNC, 300, 2), 3, 6, 40),
    LINE_ASYNC_300_FAR(ThinLine.loaded(Scenarios.ASYNC, 300, 200), 3, 6, 40),
    LINE_SYNC_75_CONVERGED(ThinLine.subscribed(Mode.sync(), 75), 3, 6),
    LINE_SYNC_300_CONVERGED(ThinLine.subscribed(Mode.sync(), 300), 3, 6),
    LINE_ASYNC_75_CONVERGED(ThinLine.subscribed(Scenarios.ASYNC, 75), 3, 6),
    LINE_ASYNC_300_CONVERGED(ThinLine.subscribed(Scenarios.ASYNC, 300), 3, 6),
    ZONES(cluster -> Zones.steady(cluster, /* areNamed= */ true), 6, 30, 90),
    ZONES_UNNAMED(cluster -> Zones.steady(cluster, /* areNamed= */ false), 6, 30, 90),
    ZONES_ROLLING_UPDATE(Zones::rollingUpdate, 6, 30, 90),
    ZONES_RELAY_LOST(Zones::relayLost, 6, 30, 90),
    REGIONS_SYNC(cluster -> Regions.measure(cluster, Mode.sync()), 6, 30),
    REGIONS_ASYNC(cluster -> Regions.measure(cluster, Scenarios.ASYNC), 6, 30);

    private final boolean hasFault;
    private final Consumer<MeteredCluster> scenario;
    private final List<Integer> sizes;

    Event(boolean hasFault, Consumer<MeteredCluster> scenario) {
        this.hasFault = hasFault;
        this.scenario = scenario;
        this.sizes = List.of(25, 50, 100, 200);
    }

    Event(Consumer<MeteredCluster> scenario, Integer... sizes) {
        this.hasFault = false;
        this.scenario = scenario;
        this.sizes = List.of(sizes);
    }

    /** Returns the numbers of nodes among which the event is measured by default. */
    public List<Integer> sizes() {
        return sizes;
    }

    /** Returns whether the event has a cut or a crash, so that its costs depend on {@link Cuts}. */
    boolean hasFault() {
        return hasFault;
    }

    /** Runs the event in a new cluster, and returns its figures by name. */
    Map<String, BigDecimal> measure(int nodes, long seed, Cuts cuts) {
        try (MeteredCluster cluster = new MeteredCluster(nodes, seed, cuts)) {
            scenario.accept(cluster);
            return cluster.figures();
        }
    }

    /** Returns the name on the command line and in the ledger, such as {@code cold-start}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
