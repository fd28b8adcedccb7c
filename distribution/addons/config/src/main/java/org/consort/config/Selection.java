package org.consort.config;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.spi.Settings;

/** What the operator has chosen to share: the validated configuration {@code org.consort.config}. */
final class Selection {

    static final String PID = "org.consort.config";

    /** These hold the node's identity and secrets, or say where its files are. */
    private static final Pattern NEVER =
            anyOf(Stream.of("org.consort.*", "org.apache.felix.http*", "org.apache.felix.fileinstall*"));

    /** The container's own configurations mostly have the node's ports and paths, so no wildcard selects them. */
    private static final Pattern ONLY_BY_NAME =
            anyOf(Stream.of("org.apache.karaf.*", "org.apache.felix.*", "org.eclipse.*", "org.ops4j.*", "jmx.acl*"));

    private static final List<String> SECRET_KEYS = List.of(
            "*passw*",
            "*passphrase*",
            "*pwd",
            "*secret*",
            "*credential*",
            "*token",
            "*apikey",
            "*privatekey",
            "*accesskey",
            "*.key",
            "*_key",
            "*-key",
            "key",
            "pass",
            "*.pass",
            "*_pass",
            "*-pass",
            "*dbpass",
            "*encryptionkey",
            "*signingkey");

    final String group;
    final List<String> topics;
    private final List<String> pids;
    private final Pattern localKeys;
    private final Pattern sharedKeys;

    /** @throws IllegalArgumentException if a setting is unknown or invalid */
    Selection(Map<String, String> given) {
        Settings settings =
                new Settings(PID, given).allow(List.of("group", "pids", "topics", "local.keys", "shared.keys"));
        group = settings.text("group", "main");
        pids = Settings.items(settings.text("pids", ""));
        topics = Settings.items(settings.text("topics", ""));
        localKeys =
                anyOf(Stream.concat(SECRET_KEYS.stream(), Settings.items(settings.text("local.keys", "")).stream()));
        sharedKeys = anyOf(Settings.items(settings.text("shared.keys", "")).stream());
        require(group.matches("[A-Za-z0-9._-]+"), "'group' must be the name of a group");
        require(!pids.isEmpty() || !topics.isEmpty(), "nothing is shared: set 'pids' or 'topics'");
        for (String pid : pids) {
            require(
                    pid.matches("[^\\s*]+\\*?"),
                    "'pids' has '" + pid
                            + "': separate PIDs with commas. A prefix may end in '*', as in com.example.*");
            require(!NEVER.matcher(pid).matches(), "'pids' has " + pid + ", which belongs to one node: remove it");
            require(
                    !pid.endsWith("*") || !ONLY_BY_NAME.matcher(pid).matches(),
                    "'pids' has " + pid + ": name each of the container's own PIDs in full");
        }
        for (String topic : topics) {
            require(
                    topic.matches("[\\w-]++(/[\\w-]++)*+(/\\*)?"),
                    "'topics' has '" + topic + "': expected a topic such as com/example/order, or com/example/*");
        }
    }

    /** True if a configuration is shared. That of a factory, {@code FACTORY~NAME}, is also selected by its factory. */
    boolean sharesPid(String pid) {
        String factory = pid.split("~", 2)[0];
        return !NEVER.matcher(pid).matches()
                && (pids.contains(pid)
                        || pids.contains(factory)
                        || !ONLY_BY_NAME.matcher(pid).matches() && hasPrefix(pids, pid));
    }

    boolean sharesTopic(String topic) {
        return topics.contains(topic) || hasPrefix(topics, topic);
    }

    /** True if the key's name keeps its value at the node. Config Admin calls keys that begin with a dot private. */
    boolean isLocalKey(String key) {
        return key.startsWith(".")
                || localKeys.matcher(key).matches() && !sharedKeys.matcher(key).matches();
    }

    private static boolean hasPrefix(List<String> patterns, String name) {
        return patterns.stream()
                .anyMatch(each -> each.endsWith("*") && name.startsWith(each.substring(0, each.length() - 1)));
    }

    private static Pattern anyOf(Stream<String> wildcards) {
        return Pattern.compile(
                wildcards
                        .map(each -> Pattern.quote(each).replace("*", "\\E.*\\Q"))
                        .collect(Collectors.joining("|")),
                Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
