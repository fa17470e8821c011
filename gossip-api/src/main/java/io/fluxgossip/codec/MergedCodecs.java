package io.fluxgossip.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.protocol.merge.Packer;
import io.fluxgossip.protocol.merge.Unpacker;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * Codecs that decode the values of merging topics. They are records, so that specs with the same codecs are equal.
 * <i>Siblings</i> are the concurrently written values of one key that no later write has superseded.
 */
public final class MergedCodecs {

    private MergedCodecs() {}

    /** A codec that only decodes, for values that result from merging and are never written as a whole. */
    interface Reading<T> extends Codec<T> {

        @Override
        default Bytes encode(T merged) {
            throw new UnsupportedOperationException("a merged value cannot be written");
        }
    }

    /** Decodes the sum of a counter. */
    public record Sum() implements Reading<Long> {

        @Override
        public Long decode(Bytes bytes) {
            return new Unpacker(bytes).readSignedVarint();
        }

        @Override
        public String toString() {
            return "counter";
        }
    }

    /** Decodes all siblings of a key as a list. */
    public record Siblings<V>(Codec<V> values) implements Reading<List<V>> {

        @Override
        public List<V> decode(Bytes bytes) {
            return Unpacker.unpackList(bytes).stream().map(values::decode).toList();
        }

        @Override
        public String toString() {
            return "siblings of " + values;
        }
    }

    /** Decodes the elements of a set. */
    public record Elements<E>(Codec<E> elements) implements Reading<Set<E>> {

        @Override
        public Set<E> decode(Bytes bytes) {
            Set<E> set = new LinkedHashSet<>();
            Unpacker.unpackList(bytes).forEach(element -> set.add(elements.decode(element)));
            return Collections.unmodifiableSet(set);
        }

        @Override
        public String toString() {
            return "set of " + elements;
        }
    }

    /** Encodes a single value, and decodes the siblings of a key by merging them with the user's function. */
    public record Merged<V>(Codec<V> values, BinaryOperator<V> merge) implements Codec<V> {

        @Override
        public Bytes encode(V value) {
            return values.encode(value);
        }

        @Override
        public V decode(Bytes bytes) {
            return Unpacker.unpackList(bytes).stream()
                    .map(values::decode)
                    .reduce(merge)
                    .orElseThrow();
        }

        /**
         * Merges encoded siblings into a list with one sibling. Returns them unchanged if decoding, merging or encoding
         * fails.
         */
        public Bytes mergeAll(Bytes siblings) {
            try {
                return Unpacker.unpackList(siblings).size() == 1
                        ? siblings
                        : Packer.packList(List.of(values.encode(decode(siblings))));
            } catch (RuntimeException unreadable) {
                return siblings; // the error is thrown again when the application reads the value
            }
        }

        @Override
        public String toString() {
            return "merged " + values;
        }
    }
}
