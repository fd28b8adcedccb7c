package org.consort.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Group;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.database.KeyRange;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.database.machine.DatabaseFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.model.WatchCursor;
import org.consort.testkit.check.LockSafety;
import org.consort.testkit.check.StrictSerializability;
import org.consort.testkit.check.WatchCompleteness;
import org.consort.testkit.sim.SeededRandom;

/**
 * Wraps the database model and adds a client at each node. The client starts an operation at regular intervals, as long
 * as the timers of the node's state machine run.
 */
final class BankWorkload extends WrappedFactory {

    /**
     * A marker for the read point of a flawed member that reads its local revision without contacting other members.
     */
    static final long HAS = -1;

    private static final long GAP_NANOS = 8_000_000L;
    private static final int MOST = 150;

    final StrictSerializability serial = new StrictSerializability();
    final LockSafety locks = new LockSafety();
    final WatchCompleteness watches = new WatchCompleteness();
    final List<String> wrong = new ArrayList<>();
    final BankFlaw flaw;
    private final SeededRandom random;
    private long clock;
    private int clients;

    BankWorkload(long seed, BankFlaw flaw) {
        super(new DatabaseFactory());
        this.random = new SeededRandom(seed);
        this.flaw = flaw;
    }

    long now() {
        return ++clock;
    }

    /** Returns the first violation, prefixed with the name of the violated property. */
    Optional<String> violation() {
        return wrong.stream()
                .findFirst()
                .or(() -> serial.violation().map(v -> "StrictSerializability: " + v))
                .or(() -> locks.violation().map(v -> "LockSafety: " + v))
                .or(() -> watches.violation().map(v -> "WatchCompleteness: " + v));
    }

    @Override
    public Model create(Settings settings, Group group) {
        Model model = wrapped.create(settings, group);
        Database api = (Database) model.api();
        BankClient client = new BankClient(this, random.split(), "c" + ++clients);
        Watch watch = Watch.of(BankClient.TABLE, KeyRange.all());
        api.watch(watch, new RecordingListener(watches.listener("listener " + clients)));
        return new Model() {
            @Override
            public Object api() {
                return model.api();
            }

            @Override
            public StateMachine machine(StateMachineContext context) {
                Runnable restored = () -> {
                    if (flaw == BankFlaw.FORGETS_WATCHES && watch.notifiedRevision() >= 0) {
                        WatchCursor.of(watch).moveTo(Math.max(watch.notifiedRevision(), api.revision()));
                    }
                };
                var options = new ClientDriver.Options(
                        GAP_NANOS, MOST, () -> client.act(api), restored, entry -> List.of(flaw.inject(entry)));
                return new ForwardingMachine(new ClientDriver(model.machine(flaw.inject(context)), context, options)) {
                    @Override
                    public void viewChanged(View view) {
                        super.viewChanged(view);
                        client.followBase(view.index(), ExtendedDatabase.of(api).tokenBase());
                    }
                };
            }
        };
    }

    private record RecordingListener(WatchCompleteness.Listener listener) implements WatchListener {
        @Override
        public void changed(long revision, List<RowEvent> events) {
            listener.changed(revision, what(events));
        }

        @Override
        public void compacted(long after, long to) {
            listener.compacted(after, to);
        }
    }

    static String what(List<RowEvent> events) {
        return events.stream()
                .map(event ->
                        event.key() + "=" + event.row().map(BankClient::text).orElse(""))
                .toList()
                .toString();
    }
}
