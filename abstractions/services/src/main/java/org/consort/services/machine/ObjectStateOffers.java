package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.spi.model.StateMachineContext;

/**
 * The states that this member sends to others, chunk by chunk: each one is submitted when the last is ordered. Group's
 * thread.
 */
final class ObjectStateOffers {

    /** A member fetches one state of a service at a time. */
    private record Fetch(MemberId to, String service) {}

    private final StateMachineContext context;
    private final Runnable scheduleRetry;
    private final Map<Fetch, ObjectStateOffer> all = new LinkedHashMap<>();

    /**
     * Creates an empty collection.
     *
     * @param scheduleRetry schedules a call of {@link #resubmit}
     */
    ObjectStateOffers(StateMachineContext context, Runnable scheduleRetry) {
        this.context = context;
        this.scheduleRetry = scheduleRetry;
    }

    void begin(ObjectStateOffer offer) {
        all.put(fetch(offer), offer);
        send(offer, offer.next());
    }

    /** Resubmits the chunks that were not ordered. */
    void resubmit() {
        all.values().forEach(offer -> offer.kept().ifPresent(chunk -> send(offer, chunk)));
    }

    /** Removes the states for members that are not in the group any more. */
    void retain(List<MemberId> present) {
        all.keySet().removeIf(fetch -> !present.contains(fetch.to()));
    }

    void clear() {
        all.clear();
    }

    private static Fetch fetch(ObjectStateOffer offer) {
        return new Fetch(offer.to(), offer.service());
    }

    private void send(ObjectStateOffer offer, ObjectStateChunk chunk) {
        context.submit(EntryCodec.state(chunk), Delivery.ATOMIC)
                .thenAccept(outcome -> context.execute(() -> sent(offer, chunk, outcome)));
    }

    private void sent(ObjectStateOffer offer, ObjectStateChunk chunk, Outcome<ByteBuffer> outcome) {
        if (all.get(fetch(offer)) != offer) {
            return;
        }
        if (!(outcome instanceof Outcome.Done)) {
            offer.keep(chunk);
            scheduleRetry.run();
        } else if (offer.isOver()) {
            all.remove(fetch(offer));
        } else {
            send(offer, offer.next());
        }
    }
}
