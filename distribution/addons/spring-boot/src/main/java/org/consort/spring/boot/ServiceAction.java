package org.consort.spring.boot;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.service.Services;

/** What an operator can do to a replicated service, under the names of the commands {@code consort service …}. */
enum ServiceAction {
    CHECKPOINT(""),
    PROMOTE("this loses the part of the state that this instance's release does not load"),
    ACCEPT("if the rules have changed, this loses effects of the calls since the last checkpoint"),
    REMOVE("this deletes the service's state");

    private final String risk;

    ServiceAction(String risk) {
        this.risk = risk;
    }

    static Optional<ServiceAction> named(String name) {
        return Arrays.stream(values())
                .filter(each -> each.toString().equals(name))
                .findFirst();
    }

    /** Returns why the action must be confirmed, or empty if it need not be. */
    Optional<String> risk() {
        return Optional.of(risk).filter(text -> !text.isEmpty());
    }

    CompletableFuture<?> start(Services services, String service) {
        return switch (this) {
            case CHECKPOINT -> services.checkpoint(service);
            case PROMOTE -> services.promote(service);
            case ACCEPT -> services.acceptReplay(service);
            case REMOVE -> services.remove(service);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
