package dev.quorate.integration.power;

/** Each of them hides other mistakes. For example, a sync on ext4 commits the whole journal, and with it the names in folders that were not synced. */
enum FileSystemType {
    /** By default, ext4 writes some files early for programs that forget to sync them, and commits its journal every five seconds. */
    EXT4(
            "ext4",
            "-F -J size=16 -E nodiscard,lazy_itable_init,lazy_journal_init",
            "noauto_da_alloc,noinit_itable,commit=300",
            512),
    /** XFS cannot mount after a block of its metadata was torn, so its disk writes 4 KiB whole. */
    XFS("xfs", "-f -K", "defaults", 4096),
    /** Btrfs relies on the disk to write its superblock of 4 KiB whole. */
    BTRFS("btrfs", "-f -K", "nodiscard", 4096);

    final String kernelName;
    final String mkfsOptions;
    final String mountOptions;

    /** What the disk writes as a whole or not at all. */
    final int sectorBytes;

    FileSystemType(String kernelName, String mkfsOptions, String mountOptions, int sectorBytes) {
        this.kernelName = kernelName;
        this.mkfsOptions = mkfsOptions;
        this.mountOptions = mountOptions;
        this.sectorBytes = sectorBytes;
    }
}
