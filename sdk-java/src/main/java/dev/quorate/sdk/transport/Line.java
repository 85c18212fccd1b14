package dev.quorate.sdk.transport;

import org.jspecify.annotations.Nullable;

/**
 * A first-in, first-out queue from which any entry can be removed at once: when time runs out for a
 * hundred thousand at a time, a search for each would take minutes. Holds no more places than were taken since the first one still
 * waiting came.
 */
public final class Line<E> {
    private static final int PLACES_AT_FIRST = 1;
    private static final int PLACES_TO_KEEP = 4096;

    private @Nullable Object[] places = new Object[PLACES_AT_FIRST];
    private long first;
    private long end;
    private int size;

    /** The ticket by which to {@link #leave}. */
    public long join(E waiting) {
        if (end - first == places.length) {
            @Nullable Object[] more = new Object[2 * places.length];
            for (long ticket = first; ticket < end; ticket++) {
                more[(int) ticket & more.length - 1] = places[(int) ticket & places.length - 1];
            }
            places = more;
        }
        places[(int) end & places.length - 1] = waiting;
        size++;
        return end++;
    }

    /** Does nothing for one whose turn has come. */
    public void leave(long ticket) {
        int place = (int) ticket & places.length - 1;
        if (ticket >= first && ticket < end && places[place] != null) {
            places[place] = null;
            size--;
            skipEmpty();
        }
    }

    /** The oldest entry; null if there is none. */
    @SuppressWarnings("unchecked")
    public @Nullable E next() {
        if (size == 0) {
            return null;
        }
        int place = (int) first & places.length - 1;
        E turn = (E) places[place];
        places[place] = null;
        size--;
        skipEmpty();
        return turn;
    }

    /** As {@link #next}, but the entry stays. */
    @SuppressWarnings("unchecked")
    public @Nullable E peek() {
        return size == 0 ? null : (E) places[(int) first & places.length - 1];
    }

    /** The newest entry, which stays; null if there is none. The tickets of newer entries that have left are given out again. */
    @SuppressWarnings("unchecked")
    @Nullable
    E peekLast() {
        if (size == 0) {
            return null;
        }
        while (places[(int) (end - 1) & places.length - 1] == null) {
            end--;
        }
        return (E) places[(int) (end - 1) & places.length - 1];
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    private void skipEmpty() {
        if (size == 0) {
            first = end;
            if (places.length > PLACES_TO_KEEP) {
                places = new Object[PLACES_AT_FIRST];
            }
            return;
        }
        while (places[(int) first & places.length - 1] == null) {
            first++;
        }
    }
}
