package dev.quorate.sdk;

/** Which nodes count towards R or W. */
public enum Mode {
    /** The bucket's own. By default reads are strict, and writes are sloppy except in latest and linearizable buckets. */
    DEFAULT,
    /** Only owners of the key. If R + W &gt; N, strict reads see all earlier strict writes. */
    STRICT,
    /** Owners, and a fallback for each unreachable owner. The fallback delivers the write to it later. */
    SLOPPY
}
