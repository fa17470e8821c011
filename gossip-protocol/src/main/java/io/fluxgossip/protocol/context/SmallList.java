package io.fluxgossip.protocol.context;

import java.util.ArrayList;
import java.util.List;

/** A list under construction that allocates nothing for up to two elements. */
public final class SmallList<T> {

    /** Immutable up to two elements. */
    private List<T> all = List.of();

    public void add(T one) {
        switch (all.size()) {
            case 0 -> all = List.of(one);
            case 1 -> all = List.of(all.getFirst(), one);
            case 2 -> {
                all = new ArrayList<>(all);
                all.add(one);
            }
            default -> all.add(one);
        }
    }

    /** Takes out all elements. The returned list must not be changed. */
    public List<T> drain() {
        List<T> taken = all;
        all = List.of();
        return taken;
    }
}
