package org.consort.ring;

import java.lang.invoke.MethodHandles;
import java.util.List;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.osgi.service.component.annotations.Component;

/** Creates instances of the ring protocol: protocol type {@code ring}. */
@Component(service = ProtocolFactory.class, property = "consort.protocol=" + RingFactory.TYPE)
public final class RingFactory implements ProtocolFactory {

    private static final String WIRE = "1.1";

    /** The type name that identifies this protocol. */
    public static final String TYPE = "ring";

    /**
     * The classes that a member may need for the first time when another member has died. They are loaded in advance,
     * because loading and verifying them at that moment would delay the failover.
     */
    private static final List<Class<?>> PRELOADED_CLASSES = List.of(
            ViewChangeCoordinator.class,
            CoordinatorRequest.class,
            FlushReport.class,
            DeliveryCut.class,
            DeliveryCut.Next.class,
            ViewProposal.class,
            DeadRanks.class);

    /** Called by the container or the service loader. */
    public RingFactory() {
        for (Class<?> each : PRELOADED_CLASSES) {
            try {
                MethodHandles.lookup().ensureInitialized(each);
            } catch (IllegalAccessException e) {
                throw new AssertionError("a class of this package", e);
            }
        }
    }

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public WireVersion wire() {
        return WireVersion.parse(WIRE);
    }

    @Override
    public void validate(Settings settings, View view) {
        RingSettings.of(settings).checkSafeFor(view);
        if (view.size() > RingTopology.MEMBER_LIMIT) {
            throw new IllegalArgumentException("a ring has at most " + RingTopology.MEMBER_LIMIT + " members");
        }
    }

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        return new RingProtocol(RingSettings.of(settings), self, context);
    }
}
