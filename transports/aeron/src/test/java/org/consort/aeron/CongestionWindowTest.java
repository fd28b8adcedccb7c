package org.consort.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.driver.CongestionControl;
import org.junit.jupiter.api.Test;

class CongestionWindowTest {

    private static final int MIB = 1 << 20;

    private static int after(CongestionWindow window, long receivedBytes, boolean isLoss) {
        return CongestionControl.receiverWindowLength(window.onTrackRebuild(0, 0, 0, 0, 0, receivedBytes, isLoss));
    }

    @Test
    void only_losses_lower_the_window_and_received_data_raises_it_again() {
        CongestionWindow window = new CongestionWindow(MIB, 1408);

        assertEquals(MIB, after(window, MIB, false));
        assertEquals(MIB / 2, after(window, 0, true));
        assertEquals(MIB / 2, after(window, 0, false));
        assertEquals(MIB / 2 + MIB / 128, after(window, MIB, false));
        assertEquals(MIB, after(window, 100L * MIB, false));
    }

    @Test
    void window_never_shrinks_below_two_datagrams() {
        CongestionWindow window = new CongestionWindow(100_000, 32 << 10);

        assertEquals(64 << 10, after(window, 0, true));
    }
}
