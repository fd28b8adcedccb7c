package org.consort.commands;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.Member;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.SecurityStatus;
import org.consort.View;
import org.consort.monitoring.Inventory;

/**
 * Converts the state of groups to JSON. Numbers that serve as identifiers (timelines, incarnations) are written as
 * hexadecimal strings.
 */
public final class GroupJson {

    private GroupJson() {}

    /** Returns the state, stack and view of a group. */
    public static Map<String, Object> group(Group group) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", group.name());
        facts.put("state", group.state());
        facts.put("why", group.stateDetail());
        Group.Status status = group.status();
        facts.put("healthy", status.isHealthy());
        facts.put("failureTolerance", status.failureTolerance());
        facts.put(
                "conditions",
                status.conditions().stream().map(Group.Condition::kind).toList());
        facts.put(
                "rescueFiles",
                status.rescueFiles().stream()
                        .map(file -> String.valueOf(file.getFileName()))
                        .toList());
        facts.put("self", group.self().name());
        facts.put("incarnation", Long.toHexString(group.self().incarnation()));
        facts.put("epoch", group.epoch());
        facts.put("stack", stack(group.stack()));
        facts.put("security", group.admin().security().level().toString());
        viewOf(group).ifPresent(view -> facts.put("view", view(view)));
        return facts;
    }

    /** Returns the group's current view, or empty if the node has not joined yet. */
    public static Optional<View> viewOf(Group group) {
        return group.status().view();
    }

    /** Returns a view as JSON, with the names of its members. */
    public static Map<String, Object> view(View view) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("number", view.number());
        facts.put("index", view.index());
        facts.put("timeline", Long.toHexString(view.timeline()));
        facts.put("policy", view.policy());
        facts.put("members", view.members().stream().map(Member::name).toList());
        return facts;
    }

    /** Returns a member as JSON, with its rank in the given view. */
    public static Map<String, Object> member(Member member, View view, Group group) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("name", member.name());
        facts.put("incarnation", Long.toHexString(member.id().incarnation()));
        facts.put("ordinal", member.ordinal());
        facts.put("rank", view.rankOf(member.id()));
        facts.put("addresses", member.addresses());
        facts.put("properties", member.properties());
        facts.put("self", member.id().equals(group.self()));
        return facts;
    }

    static Map<String, Object> versions(Group.Status status) {
        return Map.of(
                "modules",
                status.versions().stream()
                        .map(each -> new TreeMap<>(
                                Map.of("module", each.module(), "level", each.level(), "installed", each.installed())))
                        .toList());
    }

    static Map<String, Object> voters(Group.Status status) {
        return Map.of("nodes", Inventory.voters(status), "failureTolerance", status.failureTolerance());
    }

    /** Returns a stack as JSON, with its settings sorted. */
    public static Map<String, Object> stack(ProtocolStack stack) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("protocol", stack.protocol());
        facts.put("transport", stack.transport());
        facts.put("settings", new TreeMap<>(stack.settings()));
        return facts;
    }

    static Map<String, Object> security(SecurityStatus status) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("level", status.level().toString());
        facts.put("minimum", status.minimum().toString());
        facts.put("protected", status.isProtected());
        facts.put("secrets", status.secrets());
        facts.put("links", status.links().stream().map(GroupJson::link).toList());
        return facts;
    }

    private static Map<String, Object> link(SecurityStatus.Link link) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("peer", link.peer().name());
        facts.put("direction", link.isOutgoing() ? "out" : "in");
        facts.put("transport", link.transport());
        facts.put("level", link.level().toString());
        facts.put("secret", link.secret());
        return facts;
    }

    /** Returns a receipt, which is a position in the log, as JSON. */
    public static Map<String, Object> receipt(Receipt receipt) {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("epoch", receipt.epoch());
        facts.put("index", receipt.index());
        return facts;
    }

    /** Parses {@code EPOCH:INDEX}. Returns empty if the text has another format. */
    public static Optional<Receipt> readReceipt(String text) {
        int colon = text.indexOf(':');
        try {
            return Optional.of(new Receipt(
                    Long.parseLong(text.substring(0, Math.max(0, colon))), Long.parseLong(text.substring(colon + 1))));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
