package io.fluxgossip.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.fluxgossip.Change;
import io.fluxgossip.model.Version;
import java.util.HashMap;
import java.util.Map;

/** Builds a map from the changes of a topic, and checks that each change is consistent with the earlier ones. */
final class ChangeVerifier {

    final Map<String, String> state = new HashMap<>();
    private final Map<String, Version> versions = new HashMap<>();
    boolean caughtUp;
    int count;

    void accept(Change<String, String> change) {
        count++;
        if (change instanceof Change.Put<String, String> put) {
            assertVersionIncreases(put.key(), put.version());
            assertThat(put.previous()).isEqualTo(state.put(put.key(), put.value()));
        } else if (change instanceof Change.Removed<String, String> removed) {
            assertVersionIncreases(removed.key(), removed.version());
            assertThat(state).containsKey(removed.key());
            assertThat(removed.previous()).isEqualTo(state.remove(removed.key()));
        } else {
            assertThat(caughtUp).as("caught up twice").isFalse();
            caughtUp = true;
        }
    }

    private void assertVersionIncreases(String key, Version version) {
        Version before = versions.put(key, version);
        assertThat(before == null || before.compareTo(version) < 0)
                .as("%s went from %s to %s", key, before, version)
                .isTrue();
    }
}
