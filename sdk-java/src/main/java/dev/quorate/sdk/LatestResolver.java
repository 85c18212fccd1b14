package dev.quorate.sdk;

import java.util.List;

/** {@link Resolver#latest()}. It has a class so that an update can tell that the members of the older siblings are dropped on purpose. */
final class LatestResolver<T> implements Resolver<T> {
    @Override
    public T resolve(List<T> siblings) {
        return siblings.get(siblings.size() - 1);
    }
}
