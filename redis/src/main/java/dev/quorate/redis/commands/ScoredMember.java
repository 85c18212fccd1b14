package dev.quorate.redis.commands;

import dev.quorate.redis.protocol.Bytes;

/** A member of a sorted set. Members are ordered by score, and then by their bytes. */
public record ScoredMember(double score, Bytes name) implements Comparable<ScoredMember> {
    /** The two zeros are one score, so only the positive one is kept. */
    public ScoredMember {
        score = score == 0 ? 0 : score;
    }

    @Override
    public int compareTo(ScoredMember other) {
        int byScore = Double.compare(score, other.score);
        return byScore != 0 ? byScore : name.compareTo(other.name);
    }
}
