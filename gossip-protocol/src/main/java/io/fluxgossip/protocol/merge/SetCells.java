package io.fluxgossip.protocol.merge;

import io.fluxgossip.model.Bytes;
import io.fluxgossip.model.Entry;
import io.fluxgossip.protocol.table.HashTrie;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The immutable state of one replicated set. Each element has a multi-value register ({@link RegisterCells}), and is in
 * the set while that register has a value. A removal replaces only the additions that its writer has seen, so a
 * concurrent addition wins.
 *
 * @param registers the register of each element, including removed elements whose entries are still held
 * @param size number of elements that are in the set
 * @param checksum the sum of the hashes of those elements
 */
record SetCells(HashTrie<Bytes, RegisterCells> registers, int size, long checksum) implements Cells {

    static final SetCells EMPTY = new SetCells(HashTrie.empty(), 0, 0);

    RegisterCells registerOf(Bytes element) {
        RegisterCells register = registers.get(element);
        return register == null ? RegisterCells.EMPTY : register;
    }

    @Override
    public SetCells with(Slot slot, Entry entry) {
        RegisterCells register = registerOf(slot.element()).with(slot, entry);
        if (register.hasValueBytes()) {
            throw new IllegalArgumentException("an element of a set has no value");
        }
        return withRegister(slot, register);
    }

    @Override
    public SetCells without(Slot slot, Entry cell) {
        return withRegister(slot, registerOf(slot.element()).without(slot, cell));
    }

    SetCells withRegister(Slot slot, RegisterCells after) {
        int added = (after.isShown() ? 1 : 0) - (registerOf(slot.element()).isShown() ? 1 : 0);
        return new SetCells(
                registers.with(slot.element(), after.isEmpty() ? null : after),
                size + added,
                checksum + added * slot.element().longHash());
    }

    @Override
    public boolean isEmpty() {
        return registers.size() == 0;
    }

    @Override
    public boolean isShown() {
        return size > 0;
    }

    @Override
    public boolean showsSameValueAs(Cells other) {
        return isShown() && other instanceof SetCells set && size == set.size && checksum == set.checksum;
    }

    /** Returns the encoded list of the elements in the set; null if there are none. */
    @Override
    public @Nullable Bytes mergedValue() {
        return size == 0 ? null : Packer.packList(elements());
    }

    List<Bytes> elements() {
        List<Bytes> elements = new ArrayList<>(size);
        registers.forEach((element, register) -> {
            if (register.isShown()) {
                elements.add(element);
            }
        });
        return elements;
    }

    @Override
    public List<Entry> redundantCells(Slot slot) {
        return registerOf(slot.element()).redundantCells(slot);
    }

    @Override
    public boolean isAnyReplacedBy(Slot slot, Entry entry) {
        return registerOf(slot.element()).isAnyReplacedBy(slot, entry);
    }
}
