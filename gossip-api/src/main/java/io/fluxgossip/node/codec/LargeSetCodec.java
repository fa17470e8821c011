package io.fluxgossip.node.codec;

import io.fluxgossip.Codec;
import io.fluxgossip.codec.Codecs;
import io.fluxgossip.codec.MergedCodecs;
import io.fluxgossip.model.Bytes;
import io.fluxgossip.protocol.merge.LargeSets;
import java.io.Serializable;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the sets of one open topic. A large set costs the elements that have changed: only those are checked to be
 * readable, and the result decodes all elements when it is first iterated.
 */
record LargeSetCodec<E>(MergedCodecs.Elements<E> lists, LargeSets largeSets) implements Codec<Set<E>> {

    @Override
    public Bytes encode(Set<E> set) {
        return lists.encode(set);
    }

    @Override
    public Set<E> decode(Bytes bytes) {
        LargeSets.Elements elements = largeSets.find(bytes);
        if (elements == null) {
            return lists.decode(bytes);
        }
        elements.checkNewElements(lists.elements()::decode);
        return new LazySet<>(lists.elements(), elements);
    }

    @Override
    public String toString() {
        return lists.toString();
    }

    private static final class LazySet<E> extends AbstractSet<E> implements Serializable {
        private final transient Codec<E> codec;
        private final transient LargeSets.Elements encoded;
        private transient volatile @Nullable Set<E> decoded;

        LazySet(Codec<E> codec, LargeSets.Elements encoded) {
            this.codec = codec;
            this.encoded = encoded;
        }

        private Set<E> decoded() {
            Set<E> set = decoded;
            if (set == null) {
                set = Collections.unmodifiableSet(new LinkedHashSet<>(
                        encoded.toList().stream().map(codec::decode).toList()));
                decoded = set;
            }
            return set;
        }

        @Override
        public Iterator<E> iterator() {
            return decoded().iterator();
        }

        @Override
        public int size() {
            return decoded == null
                    ? encoded.countDistinct(this::decodeIfAmbiguous)
                    : decoded().size();
        }

        /** Returns null for plain text, and for an object whose copy has another hash code, such as an array. */
        private @Nullable Object decodeIfAmbiguous(Bytes bytes) {
            E element = codec.decode(bytes);
            return Codecs.hasOneEncoding(codec, element)
                            || element.hashCode() != codec.decode(bytes).hashCode()
                    ? null
                    : element;
        }

        /**
         * An element that is not found by its bytes may still be stored in another encoding, unless it is plain text.
         */
        @Override
        public boolean contains(@Nullable Object element) {
            Bytes bytes = EntryCodec.tryEncode(codec, element);
            boolean isFound = bytes != null && encoded.contains(bytes);
            return isFound
                    || (!Codecs.hasOneEncoding(codec, element) && decoded().contains(element));
        }

        private Object writeReplace() {
            return decoded();
        }
    }
}
