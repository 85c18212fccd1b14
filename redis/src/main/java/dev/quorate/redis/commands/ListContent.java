package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The elements of a list, from its head to its tail. */
final class ListContent implements Content<ListContent> {
    private final List<Bytes> elements;
    private int storedBytes;

    ListContent() {
        this(new ArrayList<>(), ValueFormat.HEADER_BYTES);
    }

    ListContent(Bytes stored) {
        this(ValueFormat.list(stored), stored.length());
    }

    private ListContent(List<Bytes> elements, int storedBytes) {
        this.elements = elements;
        this.storedBytes = storedBytes;
    }

    Bytes get(int index) {
        return elements.get(index);
    }

    /** The last of them becomes the head. */
    void push(List<Bytes> pushed) {
        elements.addAll(0, pushed);
        Collections.reverse(elements.subList(0, pushed.size()));
        storedBytes += bytesOf(pushed);
    }

    void keep(Ranks kept) {
        remove(elements.subList(kept.endExclusive(), elements.size()));
        remove(elements.subList(0, kept.first()));
    }

    private void remove(List<Bytes> part) {
        storedBytes -= bytesOf(part);
        part.clear();
    }

    private static int bytesOf(List<Bytes> some) {
        return some.stream().mapToInt(ValueFormat::elementBytes).sum();
    }

    @Override
    public ValueFormat.Type type() {
        return ValueFormat.Type.LIST;
    }

    @Override
    public int size() {
        return elements.size();
    }

    @Override
    public int storedBytes() {
        return storedBytes;
    }

    @Override
    public Bytes stored() {
        return ValueFormat.ofList(elements);
    }

    @Override
    public ListContent copy() {
        return new ListContent(new ArrayList<>(elements), storedBytes);
    }
}
