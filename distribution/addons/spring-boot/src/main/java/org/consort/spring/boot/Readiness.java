package org.consort.spring.boot;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Reports that the application refuses traffic while its groups are {@linkplain Groups#status not in service}. It
 * changes the readiness state itself, so it applies whichever indicators the application lists for its readiness probe.
 */
final class Readiness extends ApplicationAvailabilityBean {

    private final Supplier<Groups> groups;

    /** Takes a supplier, because Spring creates listeners such as this one before the groups. */
    Readiness(Supplier<Groups> groups) {
        this.groups = groups;
    }

    @Override
    public <S extends AvailabilityState> @Nullable S getState(Class<S> type) {
        S state = super.getState(type);
        return ReadinessState.ACCEPTING_TRAFFIC.equals(state)
                        && !groups.get().status().equals("UP")
                ? type.cast(ReadinessState.REFUSING_TRAFFIC)
                : state;
    }
}
