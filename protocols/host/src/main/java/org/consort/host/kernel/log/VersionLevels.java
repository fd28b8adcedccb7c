package org.consort.host.kernel.log;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.WireVersion;

/**
 * The version level of the host and of each model, and the versions that members have announced. Replicated: equal at
 * all members at one index, and part of every snapshot. A level rises only to what every member has announced itself,
 * so no member can make the others stop. Group's thread, unless a method says otherwise.
 */
public final class VersionLevels {

    private static final int ANNOUNCE = 1;
    private static final int RAISE = 2;
    private static final int ENTRY_LIMIT_BYTES = 1 << 15;

    /**
     * The versions that a member supports. One that has announced nothing supports just the present levels.
     *
     * @param operators the members that it allows to raise the levels
     */
    public record Announcement(Map<String, WireVersion> versions, List<String> operators) {

        /** The payload of its log entry. */
        public ByteWriter entry() {
            return write(new ByteWriter().putByte(ANNOUNCE));
        }

        private ByteWriter write(ByteWriter out) {
            return writeVersions(out, versions).putList(operators, ByteWriter::putText);
        }

        private static Announcement read(ByteReader in) {
            return new Announcement(readVersions(in), in.getList(Integer.MAX_VALUE, ByteReader::getText));
        }
    }

    private final Map<MemberId, Announcement> announced = new LinkedHashMap<>();
    private volatile Map<String, WireVersion> levels = Map.of();

    /** The levels in a snapshot. */
    public static VersionLevels of(GroupSnapshot.Head head) {
        VersionLevels read = new VersionLevels();
        read.read(ByteReader.of(head.tables()));
        return read;
    }

    /** The payload of an entry that raises the levels, if the group is still in this view. */
    public static ByteWriter raiseEntry(View view) {
        return new ByteWriter().putByte(RAISE).putLong(view.number());
    }

    /** The levels by module, each with its major number. */
    public Map<String, WireVersion> all() {
        return levels;
    }

    /** The level of a module, or {@link VersionLevel#NONE}. Any thread. */
    public int level(String module) {
        WireVersion level = levels.get(module);
        return level == null ? VersionLevel.NONE : level.minor();
    }

    /** Whether the group has this model. Any thread. */
    public boolean has(String model) {
        return levels.containsKey(model);
    }

    /** The reason that keeps a node without this model out of the group. */
    public static String missingModelReason(String model) {
        return "the group has model '" + model
                + "', which this node does not have: install it, and add it to the setting 'abstractions' if that is set";
    }

    /**
     * A new group starts at its bootstrap node's versions, except for the modules that it has restored from a backup.
     */
    public void bootstrap(Map<String, WireVersion> installed) {
        Map<String, WireVersion> first = new TreeMap<>(installed);
        first.putAll(levels);
        levels = Map.copyOf(first);
    }

    /** The levels of the host and of one model. */
    public VersionLevels only(String model) {
        Map<String, WireVersion> kept = new TreeMap<>(levels);
        kept.keySet().retainAll(List.of(ModuleVersion.HOST.name(), model));
        VersionLevels part = new VersionLevels();
        part.bootstrap(kept);
        return part;
    }

    /** Why a node with these versions must not apply the log; empty if it may. */
    public Optional<String> refusal(Map<String, WireVersion> installed) {
        for (var level : new TreeMap<>(levels).entrySet()) {
            WireVersion wire = installed.get(level.getKey());
            if (wire == null) {
                return Optional.of(missingModelReason(level.getKey()));
            }
            ModuleVersion own = new ModuleVersion(level.getKey(), wire);
            Optional<String> refusal = own.mismatch("this node's module", level.getValue())
                    .or(() -> own.below(level.getValue().minor()));
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    /** Applies an entry. Returns the reason if it is refused. */
    Optional<String> apply(ByteReader in, MemberId origin, View view) {
        in.check(in.remaining() <= ENTRY_LIMIT_BYTES, "too many versions");
        int kind = in.getByte();
        if (kind == ANNOUNCE) {
            Announcement announcement = Announcement.read(in);
            in.atEnd();
            announced.put(origin, announcement);
            return Optional.empty();
        }
        in.check(kind == RAISE, "an unknown kind of entry");
        long number = in.getLong();
        in.atEnd();
        // The origin has checked that all voters are in that view.
        return number == view.number()
                ? raise(origin, view)
                : Optional.of("the members have changed meanwhile; try again");
    }

    private Optional<String> raise(MemberId origin, View view) {
        Map<String, WireVersion> wanted = new TreeMap<>(levels);
        announced
                .values()
                .forEach(each -> each.versions()
                        .forEach((module, wire) ->
                                wanted.merge(module, wire, (one, other) -> other.minor() > one.minor() ? other : one)));
        if (wanted.equals(levels)) {
            return Optional.empty();
        }
        for (Member member : view.members()) {
            Announcement its = announced.getOrDefault(member.id(), new Announcement(levels, List.of()));
            for (var module : wanted.entrySet()) {
                if (!its.versions().containsKey(module.getKey())) {
                    return Optional.of(member.name() + " does not have model '" + module.getKey()
                            + "': install it on all nodes or on none, and check their setting 'abstractions'");
                }
                if (!module.getValue().equals(its.versions().get(module.getKey()))) {
                    return Optional.of(member.name() + " does not support level "
                            + module.getValue().minor() + " of '" + module.getKey() + "': upgrade all nodes first");
                }
            }
            if (!its.operators().contains(origin.name())) {
                return Optional.of(member.name() + " has not accepted " + origin.name()
                        + " as an operator: check its security.operators, and try again");
            }
        }
        levels = Map.copyOf(wanted);
        return Optional.empty();
    }

    /** Forgets the members that have left. They may return with any version. */
    void retain(View view) {
        announced.keySet().removeIf(member -> !view.contains(member));
    }

    public void write(ByteWriter out) {
        writeVersions(out, levels)
                .putList(announced.entrySet(), (to, each) -> each.getValue().write(to.putId(each.getKey())));
    }

    void read(ByteReader in) {
        levels = readVersions(in);
        announced.clear();
        in.getList(Integer.MAX_VALUE, from -> Map.entry(from.getId(), Announcement.read(from)))
                .forEach(each -> announced.put(each.getKey(), each.getValue()));
    }

    private static ByteWriter writeVersions(ByteWriter out, Map<String, WireVersion> versions) {
        return out.putList(
                new TreeMap<>(versions).entrySet(),
                (to, each) -> to.putText(new ModuleVersion(each.getKey(), each.getValue()).toString()));
    }

    private static Map<String, WireVersion> readVersions(ByteReader in) {
        return ModuleVersion.byName(in.getList(Integer.MAX_VALUE, ByteReader::getText));
    }
}
