package org.consort.testkit.transport;

import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * The contract test suite for a transport. An implementation extends this class and opens the transport. Each part of
 * the contract is an interface with tests.
 */
public abstract class TransportContract
        implements LinkContract,
                EvidenceContract,
                CrashReportContract,
                FrameContract,
                FlowContract,
                GreetingContract,
                ThreadContract,
                ClosingContract {

    private static final long TIMEOUT_MILLIS = 20_000;

    private TestBed bed = new TestBed(settings -> open(), Await.real(TIMEOUT_MILLIS));

    /** Opens a transport at a free address of this machine. */
    protected abstract Transport open();

    /**
     * Returns the {@code Await} with which the tests wait. Override this method if the transport runs in virtual time.
     */
    protected Await await() {
        return Await.real(TIMEOUT_MILLIS);
    }

    @BeforeEach
    final void begin() {
        bed = new TestBed(settings -> open(), await());
    }

    @AfterEach
    final void end() {
        bed.close();
    }

    @Override
    public final TestBed bed() {
        return bed;
    }
}
