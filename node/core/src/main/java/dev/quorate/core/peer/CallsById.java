package dev.quorate.core.peer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls that wait for an answer, by their ids. Ids are consecutive, so their low bits spread the calls over an array, and those in one place link to
 * each other. A map would allocate more for each call than the call itself takes. Confined to the event loop.
 */
final class CallsById<C extends CallsById.NumberedCall<C>> {
    private static final int FIRST_PLACES = 256;

    /** What the table needs of a call. */
    abstract static class NumberedCall<C> {
        final long id;

        @Nullable
        C next;

        NumberedCall(long id) {
            this.id = id;
        }
    }

    private List<@Nullable C> places = emptyPlaces(FIRST_PLACES);
    private int size;

    private List<@Nullable C> emptyPlaces(int count) {
        List<@Nullable C> empty = new ArrayList<>(count);
        while (empty.size() < count) {
            empty.add(null);
        }
        return empty;
    }

    int size() {
        return size;
    }

    /** No call in the table may have its id. */
    void add(C call) {
        if (size == places.size()) {
            List<C> all = matching(any -> true);
            places = emptyPlaces(2 * size);
            all.forEach(this::link);
        }
        link(call);
        size++;
    }

    private void link(C call) {
        call.next = places.set(placeOf(call.id), call);
    }

    @Nullable
    C get(long id) {
        C call = places.get(placeOf(id));
        while (call != null && call.id != id) {
            call = call.next;
        }
        return call;
    }

    /** Returns false if the call is not in the table. */
    boolean remove(C call) {
        C before = null;
        for (C each = places.get(placeOf(call.id)); each != null; before = each, each = each.next) {
            if (each.id == call.id) {
                if (before == null) {
                    places.set(placeOf(call.id), each.next);
                } else {
                    before.next = each.next;
                }
                each.next = null;
                size--;
                return true;
            }
        }
        return false;
    }

    /** Ascending by id, which is the order in which they were made. */
    List<C> matching(Predicate<C> wanted) {
        List<C> found = new ArrayList<>();
        for (C first : places) {
            for (C call = first; call != null; call = call.next) {
                if (wanted.test(call)) {
                    found.add(call);
                }
            }
        }
        found.sort(Comparator.comparingLong(call -> call.id));
        return found;
    }

    private int placeOf(long id) {
        return (int) id & (places.size() - 1);
    }
}
