package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.Registration;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.Decision;
import org.consort.control.Handler;
import org.consort.control.InlineHandler;

/**
 * A test handler that records the committed changes. Its result is a digest of those changes, so targets with different
 * histories are detected as diverged. An argument that contains {@code fail@a} fails at member a, and an argument that
 * contains {@code differ@a} produces a different result at member a.
 */
final class Recorder implements ChangeHandler {

    static final String LEDGER = "ledger";
    static final String CELLS = "cells";
    static final String LOOSE = "loose";
    static final String LINES = "lines";

    final List<String> committed = new ArrayList<>();
    final List<String> rolledBack = new ArrayList<>();
    final Map<Long, String> prepared = new HashMap<>();
    /**
     * Counts protocol violations: rollbacks of a change that was not prepared, and changes that were still prepared
     * when the state was restored.
     */
    int unpaired;

    Registration registration = () -> {};
    int overlaps;
    int prepares;
    int commits;
    boolean snapshotFails;
    private final String type;
    private final String member;

    Recorder(String type, String member) {
        this.type = type;
        this.member = member;
    }

    static void registerAll(TestMember member) {
        for (String type : List.of(LEDGER, CELLS, LOOSE, LINES)) {
            register(member, type);
        }
    }

    static Registration register(TestMember member, String type) {
        Recorder recorder = new Recorder(type, member.self().name());
        member.handlers.put(type, recorder);
        recorder.registration = member.register(type, recorder.handler());
        return recorder.registration;
    }

    @Override
    public ByteBuffer prepare(ChangeExecution execution) {
        prepares++;
        String argument = text(execution.argument());
        String touched = type.equals(CELLS) ? key(argument) : "";
        overlaps += prepared.containsValue(touched) ? 1 : 0;
        prepared.put(execution.receipt().index(), touched);
        if (argument.contains("fail@" + member)) {
            throw new IllegalStateException("told to fail");
        }
        String seen = type.equals(CELLS) ? cell(argument) : committed.toString();
        return bytes((argument.contains("differ@" + member) ? "!" : "") + seen.hashCode());
    }

    @Override
    public void commit(ChangeExecution execution, Decision decision) {
        commits++;
        prepared.remove(execution.receipt().index());
        if (text(execution.argument()).contains("starve@" + member)) {
            throw new OutOfMemoryError("of the test");
        }
        committed.add(text(execution.argument()));
    }

    @Override
    public void rollback(ChangeExecution execution, Decision decision) {
        unpaired += prepared.remove(execution.receipt().index()) == null ? 1 : 0;
        rolledBack.add(text(execution.argument()));
    }

    @Override
    public boolean deterministic() {
        return !type.equals(LOOSE);
    }

    @Override
    public Set<String> resources(ByteBuffer argument) {
        return type.equals(CELLS) ? Set.of(key(text(argument))) : Set.of();
    }

    @Override
    public ByteBuffer snapshot() {
        if (snapshotFails) {
            throw new IllegalStateException("planted");
        }
        return bytes(String.join("\n", committed));
    }

    @Override
    public void restore(ByteBuffer state) {
        unpaired += prepared.size();
        committed.clear();
        committed.addAll(state.hasRemaining() ? List.of(text(state).split("\n")) : List.of());
    }

    Handler handler() {
        return type.equals(LINES) ? inline() : this;
    }

    private InlineHandler inline() {
        Recorder recorder = this;
        return new InlineHandler() {
            @Override
            public ByteBuffer apply(ChangeExecution execution) {
                recorder.committed.add(text(execution.argument()));
                return bytes(String.valueOf(recorder.committed.size()));
            }

            @Override
            public ByteBuffer snapshot() {
                return recorder.snapshot();
            }

            @Override
            public void restore(ByteBuffer state) {
                recorder.restore(state);
            }
        };
    }

    /** Returns the last committed argument with the same key as the given {@code key=value} argument. */
    private String cell(String argument) {
        return committed.stream().filter(c -> key(c).equals(key(argument))).reduce("", (a, b) -> b);
    }

    private static String key(String argument) {
        return argument.split("=")[0];
    }

    static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
