package io.fluxgossip.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.storm.SampleSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An old version updates random nested values. Each unknown property stays on its part, or the update fails. */
class RandomUpdatesTest {

    private static final int SEEDS = SampleSize.of(60, 200);

    /** A part as the new version has it. Parts with an even number have a mark. */
    record Next(
            @Nullable String id,
            int number,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String mark,

            List<Next> list,
            Set<Next> set,
            Map<String, Next> map) {

        Stream<Next> all() {
            Stream<Next> inner = Stream.of(list, set, map.values()).flatMap(parts -> parts.stream());
            return Stream.concat(Stream.of(this), inner.flatMap(Next::all));
        }
    }

    /** A part as the old version has it. */
    record Old(@Nullable String id, int number, List<Old> list, Set<Old> set, Map<String, Old> map) {}

    /** One value and one update. Numbers below ten repeat, so some parts are equal; an edit gives a unique one. */
    private static final class Trial {
        private final Random random;
        private final boolean hasMarks;
        private final Map<Integer, @Nullable String> marksOfEdits = new HashMap<>();
        private final List<Old> taken = new ArrayList<>();
        private int nextNumber = 10;

        Trial(long seed, boolean hasMarks) {
            this.random = new Random(seed);
            this.hasMarks = hasMarks;
        }

        @Nullable
        String markOf(@Nullable String id, int number) {
            return marksOfEdits.getOrDefault(number, hasMarks && number % 2 == 0 ? id + "/" + number : null);
        }

        Next create(int depth) {
            String id = random.nextBoolean() ? "id" + nextNumber++ : null;
            int number = random.nextInt(4);
            Map<String, Next> map = new TreeMap<>();
            parts(depth).forEach(part -> map.put("k" + map.size(), part));
            return new Next(id, number, markOf(id, number), parts(depth), new LinkedHashSet<>(parts(depth)), map);
        }

        private List<Next> parts(int depth) {
            return Stream.generate(() -> create(depth - 1))
                    .limit(depth == 0 ? 0 : random.nextInt(3))
                    .toList();
        }

        Old update(Old part) {
            int number = part.number;
            if (random.nextInt(40) == 0) {
                number = nextNumber++;
                marksOfEdits.put(number, markOf(part.id, part.number));
            }
            Map<String, Old> map = new TreeMap<>();
            update(List.copyOf(part.map.values())).forEach(value -> map.put("k" + map.size(), value));
            Old updated =
                    new Old(part.id, number, update(part.list), new HashSet<>(update(List.copyOf(part.set))), map);
            return updated.equals(part) && random.nextInt(10) > 0 ? part : updated;
        }

        private List<Old> update(List<Old> parts) {
            List<Old> updated = new ArrayList<>(parts.stream().map(this::update).toList());
            switch (random.nextInt(60)) {
                case 0 -> {
                    marksOfEdits.put(nextNumber, null);
                    updated.add(new Old(null, nextNumber++, List.of(), Set.of(), Map.of()));
                }
                case 1, 2 -> {
                    if (!updated.isEmpty()) {
                        taken.add(updated.remove(random.nextInt(updated.size())));
                    }
                }
                case 3 -> {
                    updated.addAll(taken);
                    taken.clear();
                }
                case 4, 5 -> updated = updated.reversed();
                default -> {}
            }
            return updated;
        }
    }

    @ParameterizedTest
    @CsvSource({"2, true", "3, true", "2, false", "3, false"})
    void eachPartKeepsItsOwnMarkOrTheUpdateFails(int jackson, boolean hasMarks) {
        CheckedJson<Next> next = new CheckedJson<>(Jackson3Format.standard(Next.class), false);
        CheckedJson<Old> old = new CheckedJson<>(
                jackson == 2 ? Jackson2Format.standard(Old.class) : Jackson3Format.standard(Old.class), false);
        int failures = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Trial trial = new Trial(seed, hasMarks);
            Bytes stored = next.encodeValue(trial.create(2));
            Old decoded = old.decode(stored);
            List<StoredJson> replaced =
                    old.withUnknown(stored, decoded).stream().toList();
            Old updated = trial.update(decoded);
            Bytes written;
            try {
                written = old.keepUnknown(replaced, updated);
            } catch (UnfitValueException refused) {
                failures++;
                continue;
            }
            assertThat(old.decode(written)).as("seed %d", seed).isEqualTo(updated);
            assertThat(next.decode(written)
                            .all()
                            .filter(part -> !Objects.equals(part.mark, trial.markOf(part.id, part.number))))
                    .as("parts with a wrong mark, seed %d", seed)
                    .isEmpty();
        }
        assertThat(failures).isBetween(hasMarks ? SEEDS / 20 : 0, hasMarks ? SEEDS / 2 : 0);
    }
}
