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
 * Holds the group's version level of the host and of each model, and the versions that members have announced. It is
 * replicated: equal at all members at the same index, and part of every snapshot. A level rises only to a version that
 * every member has itself announced, so no member can make the other members stop. Used on the group's thread, unless a
 * method is documented otherwise.
 */
public final class VersionLevels {

    private static final int ANNOUNCE = 1;
    private static final int RAISE = 2;
    private static final int ENTRY_LIMIT_BYTES = 1 << 15;

    /**
     * The versions that a member supports. A member that has made no announcement supports just the current levels.
     *
     * @param operators the members that the announcing member allows to raise the levels
     */
    public record Announcement(Map<String, WireVersion> versions, List<String> operators) {

        /** Returns the payload of the log entry that carries this announcement. */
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

    /** Reads the version levels from the head of a snapshot. */
    public static VersionLevels of(GroupSnapshot.Head head) {
        VersionLevels read = new VersionLevels();
        read.read(ByteReader.of(head.tables()));
        return read;
    }

    /**
     * Returns the payload of a log entry that raises the levels, provided that the group is still in the given view
     * when the entry is applied.
     */
    public static ByteWriter raiseEntry(View view) {
        return new ByteWriter().putByte(RAISE).putLong(view.number());
    }

    /** Returns the levels by module name, each as a wire version that also has the major number. */
    public Map<String, WireVersion> all() {
        return levels;
    }

    /**
     * Returns the level of a module, or {@link VersionLevel#NONE} if the group does not use it. May be called from any
     * thread.
     */
    public int level(String module) {
        WireVersion level = levels.get(module);
        return level == null ? VersionLevel.NONE : level.minor();
    }

    /** Returns true if the {@link SubmissionIds} have checksums, in the state and in snapshots. */
    public boolean hasIdChecksums() {
        return level(VersionLevel.HOST) >= ModuleVersion.ID_CHECKSUMS;
    }

    /** Returns true if every member notifies the others before it leaves at its own request. */
    public boolean hasLeaveNotices() {
        return level(VersionLevel.HOST) >= ModuleVersion.LEAVE_NOTICES;
    }

    /** Returns true if the group uses the given model. May be called from any thread. */
    public boolean has(String model) {
        return levels.containsKey(model);
    }

    /** Returns the message that explains why a node without the given model can't be in the group. */
    public static String missingModelReason(String model) {
        return "the group has model '" + model
                + "', which this node does not have: install it, and add it to the setting 'abstractions' if that is set";
    }

    /**
     * Initializes the levels of a new group to the versions of its bootstrap node. Modules that were restored from a
     * backup keep their levels.
     */
    public void bootstrap(Map<String, WireVersion> installed) {
        Map<String, WireVersion> first = new TreeMap<>(installed);
        first.putAll(levels);
        levels = Map.copyOf(first);
    }

    /** Returns a copy that has only the levels of the host and of the given model. */
    public VersionLevels only(String model) {
        Map<String, WireVersion> kept = new TreeMap<>(levels);
        kept.keySet().retainAll(List.of(ModuleVersion.HOST.name(), model));
        VersionLevels part = new VersionLevels();
        part.bootstrap(kept);
        return part;
    }

    /** Returns the reason why a node with the given versions must not apply the log, or empty if it may. */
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

    /** Applies a log entry that announces versions or raises the levels. Returns the reason if the entry is refused. */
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
        // The view must be unchanged, because the submitter has checked that all voters are in that view.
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

    /** Drops the announcements of members that have left, because they may return with any version. */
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
