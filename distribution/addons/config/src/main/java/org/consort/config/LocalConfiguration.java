package org.consort.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.consort.config.Observation.Origin;
import org.consort.internal.ByteOrderMark;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * One shared configuration at this node. It turns what happens in Config Admin into an {@link Edit}, and the group's
 * version into properties for Config Admin. Not thread-safe.
 *
 * <ul>
 *   <li>The first reading of a file after the container's start is no edit. It only seeds a group that has no version.
 *   <li>A later reading changes the keys that differ from the previous reading. Removing the file changes nothing.
 *   <li>A client's update changes the keys that differ from the version that the client has read.
 *   <li>Config Admin gets each version together with this node's open edits, so that a client reads what it has
 *       written.
 *   <li>Local keys are neither proposed nor overwritten.
 * </ul>
 */
final class LocalConfiguration {

    /** File Install writes updates into the file that this property names, so the group's versions lack it. */
    static final String FILE_NAME = "felix.fileinstall.filename";

    /**
     * The revision of the version in Config Admin. It shows on which version a client has based its update. And File
     * Install, which skips a file whose values equal the configuration's, always finds a difference.
     */
    static final String REVISION = ".consort.revision";

    private static final int FORMAT = 1;

    final String pid;
    private final Selection selection;
    private final BiConsumer<String, String> log;

    /** The latest version that this node has taken from the group. */
    private Optional<Version> copy = Optional.empty();

    /** The values of the copy, with this node's accepted edits that the copy does not have yet. */
    private Optional<Values> known = Optional.empty();

    /** True from the acceptance of an edit until the copy has it. */
    private boolean isAhead;

    private Optional<Edit> edit = Optional.empty();

    /** True if a client has made the last seed, which therefore is no old file. */
    private boolean isSeedOfClient;

    /** The shared values of the file at its last reading. */
    private Optional<Values> file = Optional.empty();

    private boolean isFileOfThisRun;
    private String fileName = "";

    /** Keys that have had a variable. They stay local while they exist, because tools write back the resolved value. */
    private final SortedSet<String> variables = Values.newKeySet();

    /** True unless the file may have keys that the local values lack. */
    private boolean mayForgetVariables;

    private final Map<String, Object> localValues = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    /** The shared values that Config Admin holds. */
    private Values held = Values.NONE;

    /** The shared values that Config Admin has last held together with the name of a file, and that file's stamp. */
    private Values heldWithFile = Values.NONE;

    private String fileStamp = "";

    /**
     * The shared values that clients may have read recently, by their {@link #REVISION}, the oldest first. A number is
     * from Config Admin, and stands for what that has last held with it. A text is from {@link #editable}.
     */
    private final Map<Object, Values> recent = new LinkedHashMap<>();

    private long drafts;

    private boolean isObserved;
    private boolean needsWrite = true;
    private Optional<String> notice = Optional.empty();
    private boolean isNoticeNew;

    LocalConfiguration(String pid, Selection selection, BiConsumer<String, String> log) {
        this.pid = pid;
        this.selection = selection;
        this.log = log;
    }

    /** True for the keys that Config Admin, File Install and this add-on maintain. */
    static boolean isAutomatic(String key) {
        return Set.of("service.pid", "service.factoryPid", "service.bundleLocation", FILE_NAME, REVISION).stream()
                .anyMatch(key::equalsIgnoreCase);
    }

    void observe(Observation seen) {
        if (seen.origin() == Origin.FOUND && isObserved) {
            return;
        }
        isObserved = true;
        needsWrite = true;
        try {
            seen.properties().ifPresentOrElse(properties -> updated(seen, properties), () -> deleted(seen.origin()));
        } catch (IllegalArgumentException e) {
            ignore(String.valueOf(e.getMessage()));
        }
    }

    private void deleted(Origin origin) {
        held = Values.NONE;
        if (origin == Origin.FILE) {
            // Variables go with their file. Secrets stay, because the group can't give them back.
            localValues.keySet().removeIf(key -> !selection.isLocalKey(key));
            mayForgetVariables = true;
            fileName = "";
        }
        if (!isShared()) {
            edit = Optional.empty();
        } else if (origin != Origin.FILE) {
            propose(Optional.empty());
        } else if (wanted().isPresent()) {
            // The next file of that name may be an old one.
            isFileOfThisRun = false;
            report("its file was removed, but the group keeps it. To delete it, run 'config delete " + pid + "'");
        } else {
            // A new file of that name is meant to create the configuration again.
            remember(Values.NONE);
        }
    }

    private void updated(Observation seen, Map<String, Object> properties) {
        boolean hasFile = properties.containsKey(FILE_NAME);
        boolean isClient = seen.origin() == Origin.CLIENT;
        String stamp = seen.file().map(FileFacts::stamp).orElse("");
        boolean isWritten = !stamp.equals(fileStamp);
        // Karaf's commands write the file before they update. They also read it, if they were given its name.
        boolean isKaraf = isClient && hasFile && isWritten;
        boolean isFile = hasFile
                && switch (seen.origin()) {
                    case FILE -> true;
                    case CLIENT -> isKaraf && (hasFileWithVariables() || copy.isEmpty());
                    case FOUND -> isWritten || !isFileOfThisRun;
                };
        Optional<Object> revision = Optional.ofNullable(properties.get(REVISION));
        if (isFile
                && properties.keySet().stream().allMatch(LocalConfiguration::isAutomatic)
                && wanted().filter(any -> !any.equals(Values.NONE)).isPresent()) {
            fileStamp = stamp;
            throw new IllegalArgumentException("its file is empty, perhaps because the disk is full");
        } else if (properties.keySet().stream().anyMatch(ByteOrderMark::begins)) {
            // The first line may be a secret or a comment, and its key does not show that any more.
            throw new IllegalArgumentException("its file begins with a byte order mark: save it without one");
        }
        Values values = split(seen, properties);
        Optional<Values> read = hasFile && !isKaraf ? Optional.of(heldWithFile) : readAt(revision);
        held = values;
        if (hasFile) {
            heldWithFile = values;
            fileStamp = stamp;
        } else {
            revision.filter(Long.class::isInstance).ifPresent(number -> publish(number, values));
        }
        if (isFile) {
            fileRead(values, isWritten);
        } else if (isClient) {
            if (isKaraf) {
                remember(values);
            }
            clientUpdated(read, values);
        } else if (revision.isEmpty() || revision.equals(copy.map(Version::revision)) && edit.isEmpty()) {
            offer(values);
        }
    }

    /** Returns the values on which a client has based its update, if they are still known. */
    private Optional<Values> readAt(Optional<Object> revision) {
        return revision.isEmpty() ? Optional.of(held) : revision.map(recent::get);
    }

    /** Keeps the local values, and returns the others. */
    private Values split(Observation seen, Map<String, Object> properties) {
        if (properties.containsKey(FILE_NAME)) {
            fileName = String.valueOf(properties.get(FILE_NAME));
        }
        seen.file().map(FileFacts::variables).ifPresent(variables::addAll);
        Map<String, Value> shared = new TreeMap<>();
        Map<String, Object> local = new TreeMap<>();
        properties.forEach((key, object) -> {
            if (!isAutomatic(key)) {
                Value value = Value.of(object);
                if (value.hasVariable()) {
                    variables.add(key);
                }
                if (isLocal(key)) {
                    local.put(key, object);
                } else {
                    shared.put(key, value);
                }
            }
        });
        localValues.clear();
        localValues.putAll(local);
        mayForgetVariables = fileName.isEmpty() || seen.origin() == Origin.FILE;
        if (seen.file().isEmpty()) {
            throw new IllegalArgumentException("its file could not be checked for variables: save the file again");
        }
        return new Values(shared).checked();
    }

    private void fileRead(Values values, boolean isWritten) {
        Optional<Values> previous = shared(file);
        boolean isChanged = !previous.equals(Optional.of(values));
        // If the file is as it was, the previous reading came from Config Admin's cache of an earlier run.
        boolean isEdit = isFileOfThisRun && isWritten;
        remember(values);
        if (!isShared() || isChanged && !isEdit) {
            offer(values);
        } else if (isChanged) {
            change(previous.orElseThrow(), values);
        }
    }

    private void remember(Values values) {
        file = Optional.of(values);
        isFileOfThisRun = true;
    }

    private void clientUpdated(Optional<Values> read, Values values) {
        if (isShared()) {
            change(
                    read.orElseThrow(() -> new IllegalArgumentException("it is based on a version that is too old")),
                    values);
        } else {
            offer(values);
            isSeedOfClient = true;
        }
    }

    /** Handles values that may be out of date. */
    private void offer(Values values) {
        if (!isShared()) {
            edit = Optional.of(new Edit(Optional.empty(), Optional.of(values), true));
            isSeedOfClient = false;
        } else if (!shared(wanted()).equals(Optional.of(values))) {
            ignore(Edit.difference(Optional.of(values), shared(wanted())));
        }
    }

    private void change(Values before, Values after) {
        propose(Optional.of(wanted().map(values -> values.changed(before.without(this::isLocal), after))
                .orElse(after)
                .checked()));
    }

    private void propose(Optional<Values> values) {
        if (!values.equals(wanted())) {
            // The edit stays even if it now changes nothing, because its predecessor may be on its way to the group.
            edit = Optional.of(new Edit(edit.map(Edit::base).orElse(known), values, false));
        }
    }

    private boolean isShared() {
        return copy.isPresent() || known.isPresent();
    }

    private Optional<Values> wanted() {
        return edit.map(Edit::wanted).orElse(known);
    }

    Optional<Edit> edit() {
        return edit;
    }

    /** Records that the group has accepted an edit. Any edit that was made since then builds on it. */
    void accepted(Edit done) {
        known = done.wanted();
        isAhead = true;
        edit = edit.filter(next -> !next.equals(done))
                .map(next -> next.isSeed() && !isSeedOfClient ? next : new Edit(known, next.wanted(), false));
    }

    /** Drops an edit. One that was made since then contains it, and gets its own decision. */
    void refused(Edit done, String why) {
        edit = edit.filter(next -> !next.equals(done));
        needsWrite = true;
        ignore(why);
    }

    Optional<Version> copy() {
        return copy;
    }

    /**
     * Makes a version of the group the one in effect.
     *
     * @param isLatest true if the group had no later version when it had decided this node's last edit, or afterwards
     */
    void take(Version version, boolean isLatest) {
        if (!isNoticeNew) {
            notice = Optional.empty();
        }
        copy.filter(old -> old.number() >= version.number() && !old.values().equals(version.values()))
                .ifPresent(old -> report("the group has lost version " + old.number()
                        + ", which this node had, and continues with its own version " + version.number()));
        copy = Optional.of(version);
        needsWrite = true;
        if (isLatest || !isAhead) {
            buildOn(version);
        }
    }

    /** Makes a version that has all accepted edits the base of the open edit, and of the next ones. */
    private void buildOn(Version version) {
        isAhead = false;
        known = version.values();
        edit.ifPresent(open -> {
            try {
                Version merged = open.mergeInto(pid, Optional.of(version)).orElse(version);
                edit = Optional.of(new Edit(known, merged.values(), false));
            } catch (IllegalArgumentException e) {
                refused(open, String.valueOf(e.getMessage()));
            }
        });
    }

    /** Records that this node has all versions. A notice is dropped at the next one. */
    void caughtUp() {
        // The edit has changed nothing, or this node does not accept its own versions.
        copy.filter(any -> isAhead).ifPresent(version -> {
            buildOn(version);
            needsWrite = true;
        });
        isNoticeNew = false;
    }

    boolean needsWrite() {
        return needsWrite && copy.isPresent();
    }

    /** Returns the properties that Config Admin must be given now, or empty to delete the configuration. */
    Optional<Map<String, Object>> beginWrite() {
        long revision = copy.orElseThrow().revision();
        needsWrite = false;
        return stored().map(values -> {
            publish(revision, values);
            Map<String, Object> properties = withLocalValues(values);
            properties.put(REVISION, revision);
            return properties;
        });
    }

    void endWrite(boolean hasSucceeded) {
        if (!hasSucceeded) {
            needsWrite = true;
            return;
        }
        if (!needsWrite) {
            // Nobody has interfered, so Config Admin holds exactly what was written.
            held = stored().orElse(Values.NONE);
            needsWrite = mayForgetVariables && variables.removeIf(key -> !localValues.containsKey(key));
        }
    }

    /** Returns the shared values for Config Admin. Only a version creates or deletes the configuration there. */
    private Optional<Values> stored() {
        return shared(copy.flatMap(Version::values).map(wanted()::orElse));
    }

    private void publish(Object revision, Values values) {
        recent.remove(revision);
        recent.put(revision, values);
        if (recent.size() > History.KEPT_VERSIONS) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    private Optional<Values> shared(Optional<Values> values) {
        return values.map(all -> all.without(this::isLocal));
    }

    /** Returns the properties that components get, whatever Config Admin holds; empty if there is no such version. */
    Optional<Map<String, Object>> effective() {
        return shared(copy.flatMap(Version::values)).map(this::withLocalValues);
    }

    /**
     * Returns the properties that Karaf's commands get, which include the open edit. Without the name of a file, they
     * would write the values of its variables into it.
     */
    Optional<Map<String, Object>> editable() {
        return copy.map(any -> shared(wanted()).orElse(Values.NONE)).map(values -> {
            Object revision = recent.entrySet().stream()
                    .filter(entry ->
                            entry.getKey() instanceof String && entry.getValue().equals(values))
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElseGet(() -> copy.orElseThrow().revision() + "." + ++drafts);
            publish(revision, values);
            Map<String, Object> properties = withLocalValues(values);
            properties.put(REVISION, revision);
            if (hasFileWithVariables()) {
                properties.put(FILE_NAME, fileName);
            }
            return properties;
        });
    }

    private Map<String, Object> withLocalValues(Values values) {
        Map<String, Object> properties = new TreeMap<>(localValues);
        values.byKey().forEach((key, value) -> properties.put(key, value.toObject()));
        return properties;
    }

    private boolean hasFileWithVariables() {
        return !fileName.isEmpty() && !variables.isEmpty();
    }

    private boolean isLocal(String key) {
        return selection.isLocalKey(key) || variables.contains(key);
    }

    List<String> localKeys() {
        return List.copyOf(localValues.keySet());
    }

    void ignore(String why) {
        report("this node's file or edit is not used: " + why + ". To change the group's values, use 'config set'");
    }

    private void report(String text) {
        log.accept(pid, text);
        notice = Optional.of(text);
        isNoticeNew = true;
    }

    Optional<String> notice() {
        return notice;
    }

    /**
     * Returns what must survive a restart. It has no local value.
     *
     * @param run identifies this run of the container
     */
    byte[] save(String run) {
        ByteWriter out = new ByteWriter().putByte(FORMAT).putText(pid).putText(isFileOfThisRun ? run : "");
        out.putText(fileName)
                .putText(fileStamp)
                .putList(variables, ByteWriter::putText)
                .putFlag(copy.isPresent());
        copy.ifPresent(version -> version.write(out.putLong(version.revision()).putText(version.member())));
        Values.writeOptional(file, out);
        out.putFlag(edit.isPresent());
        edit.ifPresent(open -> {
            Values.writeOptional(open.base(), out);
            Values.writeOptional(open.wanted(), out);
            out.putFlag(open.isSeed());
        });
        return out.toBytes();
    }

    /** Reads what {@link #save} has returned. */
    static LocalConfiguration load(byte[] saved, String run, Selection selection, BiConsumer<String, String> log) {
        ByteReader in = ByteReader.of(saved);
        in.check(in.getByte() == FORMAT, "unknown format");
        LocalConfiguration local = new LocalConfiguration(in.getText(), selection, log);
        local.isFileOfThisRun = in.getText().equals(run);
        local.fileName = in.getText();
        local.fileStamp = in.getText();
        local.variables.addAll(in.getList(Values.LIMIT_BYTES, ByteReader::getText));
        if (in.getFlag()) {
            long revision = in.getLong();
            String member = in.getText();
            local.take(Version.read(in, revision, member), true);
        }
        local.file = Values.readOptional(in);
        if (in.getFlag()) {
            local.edit = Optional.of(new Edit(Values.readOptional(in), Values.readOptional(in), in.getFlag()));
        }
        in.atEnd();
        return local;
    }
}
