package dev.quorate.core.version;

import java.util.List;
import java.util.function.Predicate;

/** Decides whether an offered write has missed something that another owner holds (rules.md O9). It has no state. */
public final class OfferRules {
    private static final LatestRules LATEST = new LatestRules();

    private OfferRules() {}

    /** Whether something in {@code held} would outlast the offered object, although the write should replace it. */
    public static boolean hasMissed(VersionedObject offered, VersionedObject held, boolean isSet) {
        return hasMissed(offered, held, isSet, sibling -> true);
    }

    /** The same without the writes that the coordinator has minted after this dot. Those were not acknowledged before the offered one began. */
    public static boolean hasMissedBefore(Dot dot, VersionedObject offered, VersionedObject held, boolean isSet) {
        return hasMissed(
                offered,
                held,
                isSet,
                sibling -> !sibling.dot().actor().equals(dot.actor())
                        || sibling.dot().sequence() < dot.sequence());
    }

    private static boolean hasMissed(
            VersionedObject offered, VersionedObject held, boolean isSet, Predicate<Sibling> counts) {
        if (isSet && RepetitionMarks.exceed(held.context(), offered.context())) {
            return true;
        }
        List<Sibling> siblings = held.siblings();
        for (int i = 0; i < siblings.size(); i++) {
            if (outlasts(siblings.get(i), held, offered, isSet) && counts.test(siblings.get(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean outlasts(Sibling sibling, VersionedObject held, VersionedObject offered, boolean isSet) {
        Sibling latest = offered.latest();
        if (latest != null) {
            return LATEST.beats(sibling, latest);
        }
        // A tombstone or an expired value counts too: what it has replaced may live on at another owner.
        return !offered.context().covers(sibling.dot()) && (!isSet || outlivesNewCopy(sibling, held, offered));
    }

    /** Reads show the copy of an item that expires last, so any other one that an add leaves in place makes no difference. */
    private static boolean outlivesNewCopy(Sibling item, VersionedObject held, VersionedObject offered) {
        for (Sibling copy : offered.siblingArray()) {
            if (copy.expirySeconds() < item.expirySeconds()
                    && item.isValue()
                    && copy.value().equals(item.value())
                    && !held.context().covers(copy.dot())) {
                return true;
            }
        }
        return false;
    }
}
