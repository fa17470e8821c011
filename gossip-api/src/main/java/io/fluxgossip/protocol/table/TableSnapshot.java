package io.fluxgossip.protocol.table;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.context.KeyChange;
import io.fluxgossip.protocol.context.Update;
import io.fluxgossip.protocol.message.KeyRanges;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A snapshot of an {@link EntryTable}: the pages that it had, which it no longer modifies. */
public final class TableSnapshot implements StoreSnapshot<Bytes, Entry>, Iterable<Entry> {

    private static final PageDirectory<EntryPage> EMPTY = PageDirectory.of(EntryPage.empty());

    private final PageDirectory<EntryPage> pages;

    TableSnapshot(PageDirectory<EntryPage> pages) {
        this.pages = pages;
    }

    @Override
    public Iterator<Entry> iterator() {
        return EntryPage.entriesOf(pages);
    }

    @Override
    public Copy<Bytes, Entry> copy() {
        return new TableCopy(pages);
    }

    @Override
    public Copy<Bytes, Entry> emptyCopy() {
        return new TableCopy(EMPTY);
    }

    /** Adopts a page at a time. Pages are split but never merged, so a newer page lies within one older page. */
    private static final class TableCopy implements Copy<Bytes, Entry> {

        /** The content at the end of the last pass. */
        private PageDirectory<EntryPage> pages;

        /** The pages that this pass has adopted, in the order of hashes. */
        private List<EntryPage> adopted = new ArrayList<>();

        // The range of hashes of the page that is being compared, its two forms, and their entries that may differ
        private long from;
        private long to;
        private EntryPage older = EMPTY.get(0);
        private EntryPage newer = older;
        private Iterator<Entry> newerEntries = Collections.emptyIterator();
        private Iterator<Entry> olderEntries = Collections.emptyIterator();

        TableCopy(PageDirectory<EntryPage> pages) {
            this.pages = pages;
        }

        @Override
        public @Nullable KeyChange<Bytes, Entry> adoptNext(StoreSnapshot<Bytes, Entry> snapshot) {
            KeyChange<Bytes, Entry> change = nextInPage();
            while (change == null && to < KeyRanges.POSITIONS) {
                adoptPage(((TableSnapshot) snapshot).pages.get((int) to));
                change = nextInPage();
            }
            if (change == null) {
                pages = PageDirectory.of(adopted);
                adopted = new ArrayList<>();
                to = 0;
            }
            return change;
        }

        private void adoptPage(EntryPage page) {
            from = to;
            to += KeyRanges.POSITIONS >>> page.depth();
            older = pages.get((int) from);
            newer = page;
            adopted.add(page);
            if (older != newer) {
                newerEntries = newer.iteratorWithout(older);
                olderEntries = older.iteratorWithout(newer);
            }
        }

        private @Nullable KeyChange<Bytes, Entry> nextInPage() {
            while (newerEntries.hasNext()) {
                Entry entry = newerEntries.next();
                Entry previous = older.get(entry.key(), EntryPage.hash(entry.key()));
                if (!entry.equals(previous)) {
                    return Update.of(entry, previous);
                }
            }
            while (olderEntries.hasNext()) {
                Entry previous = olderEntries.next();
                int hash = EntryPage.hash(previous.key());
                long position = Integer.toUnsignedLong(hash);
                if (position >= from && position < to && newer.get(previous.key(), hash) == null) {
                    return Update.deleted(previous);
                }
            }
            return null;
        }

        @Override
        public @Nullable Entry get(Bytes key) {
            int hash = EntryPage.hash(key);
            return pages.get(hash).get(key, hash);
        }
    }
}
