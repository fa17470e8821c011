package io.fluxgossip.benchmarks.ledger;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.Predicate;

/**
 * Measures the longest time for which any key, at any subscriber, showed a replaced value or none and got no newer one.
 * It sees only what writers and subscribers see. Each write has a number, which is higher than those before it.
 */
public final class Staleness {

    /** The number that stands for the absence of a value. */
    public static final long NONE = 0;

    private final DoubleSupplier seconds;
    private final Map<String, Long> latest = new HashMap<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private double longestEnded;

    /** Creates a measurement with this clock. */
    public Staleness(DoubleSupplier seconds) {
        this.seconds = seconds;
    }

    /** Records a write that is about to be made; {@link #NONE} is a delete. */
    public void written(String key, long number) {
        latest.put(key, number);
        subscribers.forEach(subscriber -> subscriber.compare(key));
    }

    /** Adds a subscriber of these keys that has to receive their existing values. */
    public Subscriber subscriber(Predicate<String> watches) {
        Subscriber subscriber = new Subscriber(watches);
        subscribers.add(subscriber);
        latest.keySet().forEach(subscriber::compare);
        return subscriber;
    }

    /** Adds a subscriber of these keys that has to receive only later writes. */
    public Subscriber subscriberOfUpdates(Predicate<String> watches) {
        Subscriber subscriber = subscriber(watches);
        latest.forEach(subscriber::shows);
        return subscriber;
    }

    /** Returns the longest time so far, including the times that have not ended. */
    public double longestSeconds() {
        return Math.max(longestEnded, currentSeconds());
    }

    /** Returns the longest of the times that have not ended; 0 if all subscribers are up to date. */
    public double currentSeconds() {
        double now = seconds.getAsDouble();
        return subscribers.stream()
                .flatMap(subscriber -> subscriber.staleSince.values().stream())
                .mapToDouble(since -> now - since)
                .max()
                .orElse(0);
    }

    /** The values that one subscriber shows. */
    public final class Subscriber {

        private final Predicate<String> watches;
        private final Map<String, Long> shown = new HashMap<>();
        private final Map<String, Double> staleSince = new HashMap<>();

        private Subscriber(Predicate<String> watches) {
            this.watches = watches;
        }

        /** Records that the subscriber has received a value; {@link #NONE} is a removal. */
        public void shows(String key, long number) {
            long before = shown.getOrDefault(key, NONE);
            if (number > before || (number == NONE && before != NONE)) {
                shown.put(key, number);
                endStaleTime(key);
                compare(key);
            }
        }

        /** Ends the measurement of this subscriber. */
        public void cancel() {
            List.copyOf(staleSince.keySet()).forEach(this::endStaleTime);
            subscribers.remove(this);
        }

        private void compare(String key) {
            if (shown.getOrDefault(key, NONE).equals(latest.get(key))) {
                endStaleTime(key);
            } else if (watches.test(key)) {
                staleSince.putIfAbsent(key, seconds.getAsDouble());
            }
        }

        private void endStaleTime(String key) {
            Double since = staleSince.remove(key);
            if (since != null) {
                longestEnded = Math.max(longestEnded, seconds.getAsDouble() - since);
            }
        }
    }
}
