package org.consort.equilibrium.machine;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.Average;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * Approximate agreement on a number. Each member sends the number that it holds, and moves towards the numbers that it
 * has received since its last move, until all are within ε. Older numbers are ignored, because such stale values would
 * pull apart members that have already converged.
 *
 * <p>Every report has a sequence number that grows when the report changes. So members with equal tables have nothing
 * new to learn from each other.
 *
 * <p>Members that move at different times only halve their distance with each exchange. So a freeze opens with a
 * synchronous round: each member sends its number, and moves once it has the numbers of all others. They then move from
 * the same numbers, and so reach the same midpoint. If the round fails, the usual moves still converge.
 */
final class NumberExchange implements GossipExchange {

    private final MemberId self;
    private final AgreementKind<?> kind;
    private final MovementRule rule;
    private final Map<MemberId, NumberReport> reports = new TreeMap<>();
    private final Set<MemberId> fresh = new TreeSet<>();

    /**
     * The reports for the opening round of a freeze: each member's first report or latest proposal since this member
     * last moved, or the agreement was settled. Replies are not among them, because they may be late.
     */
    private final Map<MemberId, NumberReport> opening = new TreeMap<>();

    /** True from the beginning of a freeze until this member's first move. */
    private boolean isOpening;

    private List<MemberId> view = List.of();
    private @Nullable NumberTable last;
    private @Nullable NumberTable table;

    NumberExchange(MemberId self, AgreementKind<?> kind, MovementRule rule) {
        this.self = self;
        this.kind = kind;
        this.rule = rule;
    }

    private void put(MemberId member, NumberReport report) {
        if (!report.equals(reports.put(member, report))) {
            table = null;
        }
    }

    private NumberReport own() {
        return reports.getOrDefault(self, NumberReport.SILENT);
    }

    @Override
    public void enter(View next) {
        view = next.members().stream().map(Member::id).toList();
        // Keep this member's own report: a member that is still catching up is not in the view yet, but may already
        // have proposed.
        reports.keySet().removeIf(member -> !member.equals(self) && !view.contains(member));
        fresh.retainAll(view);
        opening.keySet().retainAll(view);
        table = null;
    }

    @Override
    public boolean propose(Object value) {
        NumberReport own = own();
        NumberReport next = rule.propose(own, (Double) value, others().values());
        if (next.equals(own)) {
            return false;
        }
        put(self, next.next());
        return true;
    }

    @Override
    public boolean receive(MemberId from, boolean asks, ByteReader in) {
        NumberReport report = NumberReport.read(in);
        in.atEnd();
        long known = reports.getOrDefault(from, NumberReport.SILENT).number();
        if (report.number() < known) {
            return false;
        }
        boolean isFirst = asks && opening.putIfAbsent(from, report) == null;
        // A faster member's first move must not replace the number that it has moved from.
        if (asks && report.isProposal()) {
            opening.put(from, report);
        }
        put(from, report);
        fresh.add(from);
        return report.number() > known || isOpening && isFirst;
    }

    @Override
    public HeldValue readValue(ByteReader in) {
        return NumberTable.read(in);
    }

    @Override
    public boolean beginFreeze() {
        isOpening = !(kind instanceof Average) && own().number() > 0;
        return isOpening;
    }

    @Override
    public boolean awaitsOthers() {
        return isOpening && !view.stream().allMatch(member -> member.equals(self) || opening.containsKey(member));
    }

    @Override
    public boolean move() {
        boolean hasOpened = isOpening && !awaitsOthers() && moveFromOpening();
        isOpening = false;
        opening.clear();
        if (hasOpened) {
            return true;
        }
        NumberReport next = next();
        fresh.clear();
        return moveTo(next);
    }

    private boolean moveFromOpening() {
        fresh.removeIf(member -> Objects.equals(reports.get(member), opening.get(member)));
        double[] held = view.stream()
                .flatMap(member -> Stream.ofNullable(opening.get(member)))
                .filter(NumberReport::holds)
                .mapToDouble(NumberReport::value)
                .toArray();
        return moveTo(rule.approach(own(), held));
    }

    private boolean moveTo(NumberReport next) {
        NumberReport own = own();
        boolean changes = !next.equals(own) || own.number() == 0;
        if (changes) {
            put(self, next.next());
        }
        return changes;
    }

    private Map<MemberId, NumberReport> others() {
        Map<MemberId, NumberReport> others = new LinkedHashMap<>();
        for (MemberId member : view) {
            NumberReport report = reports.get(member);
            if (report != null && !member.equals(self)) {
                others.put(member, report);
            }
        }
        return others;
    }

    /**
     * Returns the report that this member would send now. A member that joins late starts with the values of the
     * others, or else with the last settled value.
     */
    private NumberReport next() {
        Map<MemberId, NumberReport> others = others();
        NumberReport next =
                kind instanceof Average ? rule.average(own(), others.values()) : rule.approach(own(), held(others));
        boolean isLost =
                !next.holds() && isComplete() && others.values().stream().noneMatch(NumberReport::holds);
        return isLost && last != null ? rule.remember(next, last.value(kind)) : next;
    }

    /** The values received from other members since the last move, the oldest member's first. */
    private double[] held(Map<MemberId, NumberReport> others) {
        return others.entrySet().stream()
                .filter(other ->
                        fresh.contains(other.getKey()) && other.getValue().holds())
                .mapToDouble(other -> other.getValue().value())
                .toArray();
    }

    private boolean isComplete() {
        return reports.keySet().containsAll(view) && view.contains(self);
    }

    /** Returns the known reports of the members of the view. The table is cached until a report changes. */
    private NumberTable table() {
        NumberTable known = table;
        if (known == null) {
            known = new NumberTable(inOrder());
            table = known;
        }
        return known;
    }

    private List<NumberReport> inOrder() {
        List<NumberReport> all = new ArrayList<>();
        for (MemberId member : view) {
            NumberReport report = reports.get(member);
            if (report != null) {
                all.add(report);
            }
        }
        return all;
    }

    @Override
    public void writeMessage(ByteWriter out) {
        own().write(out);
    }

    @Override
    public Optional<HeldValue> convergedValue() {
        if (!isComplete() || !next().equals(own())) {
            return Optional.empty();
        }
        NumberTable all = table();
        return all.isHeld() && all.spread() <= kind.epsilon() ? Optional.of(all) : Optional.empty();
    }

    @Override
    public boolean isEmpty() {
        boolean holdsNone = reports.values().stream().noneMatch(NumberReport::holds);
        return holdsNone && (reports.isEmpty() && last == null || isComplete() && next().equals(own()));
    }

    @Override
    public void settled(HeldValue held) {
        last = (NumberTable) held;
        opening.clear();
    }

    @Override
    public Optional<AgreementStatus<?>> status() {
        NumberTable all = table();
        if (!all.isHeld()) {
            return Optional.empty();
        }
        return Optional.of(new AgreementStatus<>(
                all.value(kind), all.spread(), all.contributors(), all.digest().first(), Optional.empty()));
    }

    @Override
    public String failureReason() {
        return rule.failureReason();
    }

    @Override
    public void check(Object value) {
        rule.check();
    }

    @Override
    public boolean hasProposed() {
        return own().proposed();
    }

    @Override
    public Consumer<ByteWriter> save() {
        Map<MemberId, NumberReport> all = new TreeMap<>(reports);
        return out -> {
            out.putInt(all.size());
            all.forEach((member, report) -> report.write(out.putId(member)));
        };
    }

    @Override
    public void restore(ByteReader in) {
        for (int left = in.getInt(0, Limits.ROWS); left > 0; left--) {
            MemberId member = in.getId();
            if (reports.put(member, NumberReport.read(in)) != null) {
                throw new MalformedException("two reports of " + member);
            }
        }
    }
}
