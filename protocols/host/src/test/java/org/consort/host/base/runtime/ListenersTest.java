package org.consort.host.base.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consort.GroupListener;
import org.consort.Registration;
import org.junit.jupiter.api.Test;

class ListenersTest {

    private static final long FIRST_TIMELINE = 7;

    private final Listeners listeners = new Listeners();

    @Test
    void closing_a_registration_twice_keeps_other_registrations_of_the_same_listener() {
        GroupListener listener = new GroupListener() {};
        Registration first = listeners.add(listener);
        listeners.add(listener);

        first.close();
        first.close();

        assertEquals(List.of(listener), listeners.now());
    }

    @Test
    void listener_whose_wants_messages_method_throws_is_not_registered() {
        GroupListener good = new GroupListener() {};
        Registration registration = listeners.add(good);
        GroupListener bad = new GroupListener() {
            @Override
            public boolean wantsMessages() {
                throw new IllegalStateException("planted");
            }
        };

        assertThrows(IllegalStateException.class, () -> listeners.add(bad));
        assertEquals(List.of(good), listeners.now());
        registration.close();
        assertEquals(List.of(), listeners.now());
    }

    /** Kotlin code and some libraries throw checked exceptions that no signature declares. */
    @Test
    void undeclared_checked_exception_in_one_listener_does_not_affect_other_listeners() {
        listeners.add(new GroupListener() {});
        listeners.add(new GroupListener() {});
        List<GroupListener> called = new ArrayList<>();

        listeners.each(listener -> {
            called.add(listener);
            ListenersTest.<RuntimeException>throwUndeclared(new IOException("planted"));
        });

        assertEquals(listeners.now(), called);
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> void throwUndeclared(Throwable e) throws E {
        throw (E) e;
    }

    @Test
    void continuing_on_another_timeline_is_reported_as_a_gap_even_at_the_same_index() {
        List<String> gaps = new ArrayList<>();
        listeners.add(new GroupListener() {
            @Override
            public void onGap(long afterIndex, long toIndex) {
                gaps.add(afterIndex + " to " + toIndex);
            }
        });
        Callbacks callbacks = new Callbacks("orders", new CallbacksTest.CallingThread(), () -> 1 << 20);
        listeners.continueAfter(FIRST_TIMELINE, 1, callbacks);
        listeners.receivedUpTo(FIRST_TIMELINE, 10);
        listeners.continueAfter(FIRST_TIMELINE, 10, callbacks);
        assertEquals(List.of(), gaps);

        listeners.continueAfter(FIRST_TIMELINE + 1, 10, callbacks);
        listeners.continueAfter(FIRST_TIMELINE + 1, 4, callbacks);

        assertEquals(List.of("10 to 10", "10 to 4"), gaps);
    }
}
