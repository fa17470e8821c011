package io.fluxgossip.storm.features;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.storm.features.Step.Action;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the storm finds a loss, reduces it to few steps, and repeats a run exactly. */
@Tag("virtual-time")
class CheckersTest {

    @ParameterizedTest
    @CsvSource({"PUT, values", "COUNT, counters", "WRITE_SET, sets", "WRITE_SIBLINGS, siblings", "WRITE_MERGED, merged"
    })
    void wipedDiskIsReportedAsLostWrite(Action write, String topic) {
        List<Step> steps = List.of(new Step(write, 1, 0, 4), Step.waiting(10_000), new Step(Action.CRASH, 1, 0, 0));
        Set<Feature> features = new TreeSet<>(write.needs);
        features.add(Feature.DURABLE);
        assertThat(violations(new Plan(1, 1, features, steps))).isEmpty();

        features.add(Feature.WIPED_DISKS);
        assertThat(violations(new Plan(1, 1, features, steps)))
                .extracting(FeatureStorm.Violation::kind)
                .contains(topic + ": stored write lost");
    }

    @Test
    void randomPlanWithWipedDisksIsReducedToFewSteps() {
        Set<Feature> on = EnumSet.of(Feature.COUNTERS, Feature.DURABLE, Feature.CRASHES, Feature.WIPED_DISKS);
        Plan failing = LongStream.rangeClosed(1, 50)
                .mapToObj(seed -> Plan.of(seed, on, EnumSet.complementOf(EnumSet.copyOf(on))))
                .filter(plan -> plan.members() == 1 && !violations(plan).isEmpty())
                .findFirst()
                .orElseThrow();

        Plan reduced = Reduction.reduce(failing, violations(failing).get(0));

        assertThat(reduced.steps()).hasSizeLessThan(6);
        assertThat(reduced.features()).contains(Feature.WIPED_DISKS);
    }

    @Test
    @Tag("long")
    void sameSeedGivesSameTrace() {
        Set<Feature> all = EnumSet.complementOf(EnumSet.of(Feature.LARGE_CLUSTER));
        all.removeIf(feature -> feature.percent == 0);
        List<String> first = new ArrayList<>();
        List<String> second = new ArrayList<>();

        FeatureStorm.run(Plan.of(13, all, Set.of()), FeatureStorm.Phase.RECOVERY, first::add);
        FeatureStorm.run(Plan.of(13, all, Set.of()), FeatureStorm.Phase.RECOVERY, second::add);

        assertThat(second).isNotEmpty().isEqualTo(first);
    }

    private static List<FeatureStorm.Violation> violations(Plan plan) {
        return FeatureStorm.run(plan, FeatureStorm.Phase.IDLE, line -> {});
    }
}
