package io.fluxgossip.protocol.merge;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A causal context: the last known write of each writer, which stands for all earlier writes of that writer, too.
 *
 * @param last number of the last write, by writer
 */
record Context(Map<Long, Long> last) {

    static Context of(Stream<Dot> writes) {
        Map<Long, Long> last = new HashMap<>();
        writes.forEach(write -> last.merge(write.writer(), write.number(), Math::max));
        return new Context(last.isEmpty() ? Map.of() : last);
    }

    boolean covers(Dot write) {
        Long known = last.get(write.writer());
        return known != null && known >= write.number();
    }
}
