package org.consort.equilibrium.machine;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementKind;
import org.consort.models.DeclinedException;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The replicated state of one agreement: the value that each member has reported, the settled value, and the frozen
 * value. The agreement is settled while the last reports of all members of the view have the same digest. A freeze is
 * in progress from its entry until the agreement is settled.
 *
 * <p>Called on the group's thread. The settled and the frozen value may be read from any thread.
 */
final class AgreementLog {

    private final long id;
    private final String name;
    private final AgreementKind<?> kind;
    private final Map<MemberId, ValueDigest> reports = new TreeMap<>();
    private Optional<HeldValue> shown = Optional.empty();
    private volatile Optional<SettledValue> last = Optional.empty();
    private volatile Optional<SettledValue> frozen = Optional.empty();
    private volatile boolean settled;
    private long freezeIndex;

    /**
     * Creates the state of a newly opened agreement.
     *
     * @param id the index of the log entry that opened the agreement
     */
    AgreementLog(long id, String name, AgreementKind<?> kind) {
        this.id = id;
        this.name = name;
        this.kind = kind;
    }

    long id() {
        return id;
    }

    String name() {
        return name;
    }

    AgreementKind<?> kind() {
        return kind;
    }

    /**
     * Checks that the agreement is of the expected kind.
     *
     * @throws DeclinedException if the agreement has another kind or another ε
     */
    void check(AgreementKind<?> expected) {
        if (!kind.equals(expected)) {
            throw new DeclinedException(
                    AgreementError.KIND_MISMATCH,
                    "agreement '" + name + "' is of kind " + kind + ", not " + expected
                            + ": use that kind, or another name");
        }
    }

    /**
     * Returns the value that was settled last, even if the agreement is no longer settled. May be called on any thread.
     */
    Optional<SettledValue> last() {
        return last;
    }

    /**
     * Replaces the reported and the settled value with this member's own instance if the two are equal, so that only
     * one copy stays in memory.
     */
    void share(HeldValue same) {
        last = last.map(value -> value.held().equals(same) ? new SettledValue(value.receipt(), same) : value);
        shown = shown.map(value -> value.equals(same) ? same : value);
    }

    /** Returns the settled value, or empty if the agreement is not settled. May be called on any thread. */
    Optional<SettledValue> settled() {
        return settled ? last : Optional.empty();
    }

    /** Returns the value that was frozen last. May be called on any thread. */
    Optional<SettledValue> frozen() {
        return frozen;
    }

    /** Enters a new view. Reports belong to one view, so in a new view all members report again. */
    void enter() {
        reports.clear();
        shown = Optional.empty();
        settled = false;
    }

    /**
     * Records the report of a member whose value has converged.
     *
     * @param held the value that the digest stands for; only the oldest member sends it
     */
    void report(MemberId member, ValueDigest digest, Optional<HeldValue> held) {
        reports.put(member, digest);
        if (held.isPresent()) {
            shown = held;
        }
    }

    /** Removes a member's report, because the member has proposed a new value since it reported. */
    void retract(MemberId member) {
        reports.remove(member);
    }

    /** Decides whether the agreement is settled, after the log entry with this receipt. */
    void decide(View view, Receipt receipt) {
        Optional<ValueDigest> digest = shown.map(HeldValue::digest);
        boolean all = digest.isPresent() && isReportedByAll(view, digest.get());
        boolean isNew = all && !(settled && isLast(digest.get()));
        if (isNew) {
            last = Optional.of(new SettledValue(receipt, shown.orElseThrow()));
        }
        settled = all;
    }

    private boolean isLast(ValueDigest digest) {
        return last.isPresent() && last.get().held().digest().equals(digest);
    }

    private boolean isReportedByAll(View view, ValueDigest digest) {
        return view.members().stream().map(Member::id).allMatch(member -> digest.equals(reports.get(member)));
    }

    /** Returns true while a freeze is in progress. Members hold back their new proposals during a freeze. */
    boolean isFreezing() {
        return freezeIndex != 0;
    }

    /** The index of the entry that started the freeze in progress; 0 if there is none. */
    long freezeIndex() {
        return freezeIndex;
    }

    /** Starts to freeze the agreement's value at the given log index, unless a freeze is already in progress. */
    void startFreeze(long index) {
        if (!isFreezing()) {
            freezeIndex = index;
        }
    }

    /** Ends the freeze in progress if the reports decide it, and returns its outcome. */
    Optional<Outcome<HeldValue>> decideFreeze(View view, Receipt receipt) {
        if (isFreezing() && settled) {
            HeldValue held = last.orElseThrow().held();
            frozen = Optional.of(new SettledValue(receipt, held));
            endFreeze();
            return Optional.of(new Outcome.Done<>(receipt, held));
        }
        if (isFreezing() && isReportedByAll(view, ValueDigest.NONE)) {
            endFreeze();
            return Optional.of(new Outcome.Rejected<>(
                    AgreementError.NO_VALUE,
                    "no member has a value for '" + name + "': propose one before you freeze it"));
        }
        return Optional.empty();
    }

    /** Ends the freeze in progress without a value, and returns its outcome. */
    Outcome<HeldValue> abortFreeze() {
        endFreeze();
        return new Outcome.Rejected<>(
                AgreementError.NOT_SETTLED,
                "the members did not converge on '" + name + "', although new proposals were held back:"
                        + " check the network, and the agreement's detail at each member for a failing move function");
    }

    private void endFreeze() {
        freezeIndex = 0;
        reports.values().removeIf(ValueDigest.NONE::equals);
    }

    /** Returns the member's last report, or empty if there is none or it was retracted. */
    Optional<ValueDigest> reported(MemberId member) {
        return Optional.ofNullable(reports.get(member));
    }

    /** Captures the state as it is now. The returned function writes it, at any time and on any thread. */
    Consumer<ByteWriter> save() {
        Map<MemberId, ValueDigest> reported = new TreeMap<>(reports);
        Optional<HeldValue> held = shown;
        Optional<SettledValue> latest = last;
        Optional<SettledValue> committed = frozen;
        boolean now = settled;
        long freeze = freezeIndex;
        return out -> {
            out.putInt(reported.size());
            reported.forEach((member, digest) -> digest.write(out.putId(member)));
            write(out, held.isPresent());
            held.ifPresent(each -> each.write(out));
            write(out, latest.isPresent());
            latest.ifPresent(each -> each.write(out));
            write(out, now);
            write(out, committed.isPresent());
            committed.ifPresent(each -> each.write(out));
            out.putLong(freeze);
        };
    }

    private static void write(ByteWriter out, boolean flag) {
        out.putByte(flag ? 1 : 0);
    }

    /** Restores the state that {@link #save} wrote. */
    void restore(ByteReader in) {
        for (int left = in.getInt(0, Limits.ROWS); left > 0; left--) {
            reports.put(in.getId(), ValueDigest.read(in));
        }
        shown = in.getFlag() ? Optional.of(HeldValue.read(kind, in)) : Optional.empty();
        last = in.getFlag() ? Optional.of(SettledValue.read(kind, in)) : Optional.empty();
        settled = in.getFlag();
        frozen = in.getFlag() ? Optional.of(SettledValue.read(kind, in)) : Optional.empty();
        freezeIndex = in.getLong(0, Long.MAX_VALUE);
        if (settled && last.isEmpty()) {
            throw new MalformedException("settled without a value");
        }
    }
}
