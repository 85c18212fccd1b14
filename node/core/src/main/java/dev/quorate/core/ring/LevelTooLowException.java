package dev.quorate.core.ring;

/** Another node has sent a ring whose level is below {@link Feature#OLDEST_LEVEL}. */
public final class LevelTooLowException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final int level;

    private LevelTooLowException(int level) {
        super("the ring has level " + level + ", and this release runs from level " + Feature.OLDEST_LEVEL + " on");
        this.level = level;
    }

    static void check(int level) {
        if (level < Feature.OLDEST_LEVEL) {
            throw new LevelTooLowException(level);
        }
    }

    public int level() {
        return level;
    }
}
