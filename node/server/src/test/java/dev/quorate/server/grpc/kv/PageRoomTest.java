package dev.quorate.server.grpc.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PageRoomTest {
    private final PageRoom room = new PageRoom();

    private void serve(long bytes) {
        room.began();
        room.answered(bytes);
        room.sent(bytes);
    }

    private int pagesAtOnce() {
        int pages = 0;
        for (; room.hasRoom(); pages++) {
            room.began();
        }
        for (int page = 0; page < pages; page++) {
            room.failed();
        }
        return pages;
    }

    @Test
    void oneLargePageLeavesRoomForTwoAndSmallOnesBringItBack() {
        assertThat(pagesAtOnce()).isEqualTo(8);

        serve(1 << 20);
        assertThat(pagesAtOnce()).isEqualTo(2);

        for (int page = 0; page < 10; page++) {
            serve(1 << 10);
        }
        assertThat(pagesAtOnce()).isEqualTo(2048);
    }

    @Test
    void aPageTakesRoomUntilItIsSent() {
        room.began();
        room.answered(PageRoom.BYTES);
        assertThat(pagesAtOnce()).isZero();

        room.sent(PageRoom.BYTES);
        assertThat(pagesAtOnce()).isOne();
    }
}
