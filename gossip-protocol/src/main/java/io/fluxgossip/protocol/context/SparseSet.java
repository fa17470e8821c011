package io.fluxgossip.protocol.context;

import java.util.AbstractSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;

/** A set in insertion order that needs little memory as long as it has had at most one element at a time. */
public final class SparseSet<T> extends AbstractSet<T> {

    /** Immutable up to one element; then a {@link LinkedHashSet}, which stays. */
    private Set<T> content = Set.of();

    private boolean isLarge() {
        return content instanceof LinkedHashSet;
    }

    @Override
    public boolean add(T one) {
        if (isLarge()) {
            return content.add(one);
        }
        if (content.contains(one)) {
            return false;
        }
        if (content.isEmpty()) {
            content = Set.of(one);
            return true;
        }
        content = new LinkedHashSet<>(content);
        return content.add(one);
    }

    @Override
    public boolean contains(Object one) {
        return content.contains(one);
    }

    @Override
    public boolean remove(Object one) {
        if (isLarge()) {
            return content.remove(one);
        }
        boolean wasPresent = content.contains(one);
        if (wasPresent) {
            content = Set.of();
        }
        return wasPresent;
    }

    @Override
    public void clear() {
        if (isLarge()) {
            content.clear();
        } else {
            content = Set.of();
        }
    }

    @Override
    public int size() {
        return content.size();
    }

    @Override
    public Iterator<T> iterator() {
        Iterator<T> one = content.iterator();
        if (isLarge()) {
            return one;
        }
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return one.hasNext();
            }

            @Override
            public T next() {
                return one.next();
            }

            @Override
            public void remove() {
                content = Set.of();
            }
        };
    }
}
