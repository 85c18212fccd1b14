package dev.quorate.cli.rows;

import java.util.List;

/** Finds columns and fields by name, whatever their letter case and the spaces around them. */
final class Names {
    static final int ABSENT = -1;

    private Names() {}

    static boolean matches(String written, String wanted) {
        return !wanted.isEmpty() && written.replace('\u00a0', ' ').strip().equalsIgnoreCase(wanted.strip());
    }

    /** Of several that match, the one with the exact spelling counts. */
    static int indexOf(List<String> names, String wanted) throws BadRowException {
        boolean exact = names.contains(wanted);
        int found = ABSENT;
        for (int i = 0; i < names.size() && !wanted.isEmpty(); i++) {
            if (exact ? names.get(i).equals(wanted) : matches(names.get(i), wanted)) {
                if (found != ABSENT) {
                    throw new BadRowException("the name " + BadRowException.quote(wanted) + " occurs twice");
                }
                found = i;
            }
        }
        return found;
    }
}
