package org.consort.collectives.machine;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.RejectedException;
import org.consort.View;
import org.consort.collectives.CollectiveError;
import org.consort.models.ModelStateMachine;
import org.consort.models.Names;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachineContext;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands in the log to the group's communicators, and passes the decisions on to this node's
 * participants. Runs on the group's thread.
 */
final class CollectivesStateMachine extends ModelStateMachine<TreeMap<String, CommunicatorState>> {

    private static final int COMMUNICATOR_LIMIT = 1024;
    private static final SnapshotFormat FORMAT = new SnapshotFormat(CollectivesFactory.NAME, 0x434f4c31);

    private final LocalRegistry registry;
    private final Participants participants;
    private TreeMap<String, CommunicatorState> communicators = new TreeMap<>();
    private @Nullable View view;

    CollectivesStateMachine(StateMachineContext context, LocalRegistry registry) {
        super(context, registry.counters());
        this.registry = registry;
        this.participants = new Participants(context, self());
    }

    /** Returns this node's participants. May be called on any thread. */
    Participants participants() {
        return participants;
    }

    /** Returns what each communicator is waiting for, by communicator name. May be called on any thread. */
    CompletableFuture<Map<String, String>> status() {
        CompletableFuture<Map<String, String>> status = context().future();
        participants.failWhenStopped(status);
        context().execute(() -> {
            Map<String, String> all = new TreeMap<>();
            communicators.forEach((name, state) -> all.put(name, state.status()));
            context().complete(() -> status.complete(all));
        });
        return status;
    }

    @Override
    protected void begin(Optional<TreeMap<String, CommunicatorState>> restored) {
        restored.ifPresent(state -> communicators = state);
        // After a bundle update, the participants that the old version created no longer exist, so leave their
        // communicators.
        communicators.forEach(
                (name, state) -> state.tokenOf(self()).ifPresent(token -> participants.leaveOrphan(name, token)));
        registry.serve(this);
    }

    @Override
    protected ByteBuffer execute(Entry entry, ByteReader in) {
        while (in.hasRemaining()) {
            Command command = Command.read(in, participants.level());
            if (command.type() == Command.Type.JOIN) {
                join(entry.sender(), command);
            } else if (communicators.containsKey(command.name())) {
                communicators.get(command.name()).apply(entry.sender(), command);
            }
            communicators.computeIfPresent(
                    command.name(), (name, state) -> advance(state, entry.index()) ? state : null);
        }
        return NOTHING;
    }

    private void join(MemberId member, Command command) {
        CommunicatorState wanted =
                CommunicatorState.create(command.name(), ByteReader.of(command.body()), participants);
        if (communicators.size() < COMMUNICATOR_LIMIT || communicators.containsKey(command.name())) {
            communicators.computeIfAbsent(command.name(), name -> wanted).join(member, command.token(), wanted);
        } else {
            participants.notifyMember(
                    member,
                    command.name(),
                    command.token(),
                    participant -> participant.end(new RejectedException(
                            CollectiveError.TOO_MANY,
                            "the group has " + COMMUNICATOR_LIMIT
                                    + " communicators: close those that are no longer used")));
        }
    }

    /** Lets the communicator take its next step. Returns false if it has ended because it has no members left. */
    private boolean advance(CommunicatorState state, long index) {
        state.advance(requireNonNull(view), index);
        return !state.isEmpty();
    }

    @Override
    public void viewChanged(View next) {
        enter();
        view = next;
        communicators.values().removeIf(state -> {
            state.viewChanged(next);
            return !advance(state, next.index());
        });
    }

    @Override
    public void levelChanged(int level) {
        participants.levelChanged(level);
    }

    @Override
    public void alarm(long token) {
        participants.retry();
    }

    @Override
    public void stop() {
        participants.stop();
    }

    @Override
    protected ByteBuffer malformed(String why) {
        return NOTHING;
    }

    @Override
    protected Snapshot capture() {
        ByteWriter state = new ByteWriter()
                .putList(
                        communicators.entrySet(),
                        (out, entry) -> entry.getValue().write(Names.write(out, entry.getKey())));
        return stream -> FORMAT.write(stream, out -> out.putSection(state.buffer()));
    }

    @Override
    protected TreeMap<String, CommunicatorState> read(InputStream stream) throws IOException {
        return FORMAT.read(stream, content -> {
            ByteReader in = content.getSection(SnapshotFormat.ANY_LENGTH);
            TreeMap<String, CommunicatorState> all = new TreeMap<>();
            for (int left = in.count(COMMUNICATOR_LIMIT, 1); left > 0; left--) {
                String name = Names.read(in);
                all.put(name, CommunicatorState.read(name, in, participants));
            }
            in.atEnd();
            return all;
        });
    }
}
