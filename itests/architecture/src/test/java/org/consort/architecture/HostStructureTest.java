package org.consort.architecture;

import static java.util.Comparator.comparing;
import static java.util.Map.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.consort.architecture.planted.left.Left;
import org.consort.architecture.planted.right.Right;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks the layering of the host's packages, so that each part of the host can be understood and changed on its own.
 * See {@code docs/internals/host.md}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HostStructureTest {

    private static final String HOST = "org.consort.host";

    /** The host's packages, from the lowest layer to the highest. */
    private static final List<String> LAYERS = Stream.of(
                    ".base.runtime",
                    ".base.wire",
                    ".base.security",
                    ".base.metrics",
                    ".base.network",
                    ".kernel.modules",
                    ".kernel.context",
                    ".kernel.submission",
                    ".kernel.log",
                    ".kernel.peers",
                    ".kernel.epochs",
                    ".kernel.state",
                    ".kernel.ordering",
                    ".kernel.models",
                    ".kernel.membership",
                    ".calls",
                    ".direct",
                    ".retained",
                    ".durable.storage",
                    ".durable.backup",
                    ".durable.recovery",
                    ".admission.policy",
                    ".admission.transfer",
                    ".admission.copies",
                    ".admission.discovery",
                    ".admission.join",
                    ".admission.merge",
                    ".change.stack",
                    ".change.update",
                    ".member",
                    "")
            .map(HOST::concat)
            .toList();

    /**
     * The allowed dependencies between the membership packages: 22 of the 36 possible pairs. Only {@code member}, which
     * assembles the parts, depends on all the other packages.
     */
    private static final Map<String, Set<String>> MEMBERSHIP = Map.ofEntries(
            entry("peers", Set.of()),
            entry("epochs", Set.of()),
            entry("discovery", Set.of("peers")),
            entry("state", Set.of("peers", "epochs")),
            entry("membership", Set.of("peers", "epochs", "state")),
            entry("merge", Set.of("state", "membership")),
            entry("recovery", Set.of("state", "membership")),
            entry("join", Set.of("state", "membership", "discovery", "recovery")),
            entry(
                    "member",
                    Set.of("peers", "epochs", "discovery", "state", "membership", "merge", "recovery", "join")));

    private final JavaClasses host = Repository.modules(module -> module.path().equals(Module.HOST))
            .get(0)
            .classes();

    @Test
    void host_package_depends_only_on_packages_in_lower_layers() {
        assertEquals(Set.of(), Dependencies.upwards(host, LAYERS));
    }

    /** Without this rule, two folders could depend on each other even though their packages are layered. */
    @Test
    void host_packages_in_the_same_folder_are_adjacent_in_the_layer_order() {
        List<String> folders = LAYERS.stream()
                .map(layer -> layer.substring(HOST.length()).replaceFirst("^(\\.[a-z]+)\\..*", "$1"))
                .toList();

        assertEquals(folders.stream().sorted(comparing(folders::indexOf)).toList(), folders);
    }

    @Test
    void the_membership_packages_have_only_the_listed_dependencies() {
        Map<String, Set<String>> found = new TreeMap<>();
        Dependencies.uses(host)
                .forEach((user, used) -> used.stream()
                        .map(HostStructureTest::subpackage)
                        .filter(other -> MEMBERSHIP.containsKey(other) && !other.equals(subpackage(user)))
                        .forEach(found.computeIfAbsent(subpackage(user), name -> new TreeSet<>())::add));

        MEMBERSHIP.forEach((name, allowed) -> assertEquals(allowed, found.get(name), name));
    }

    private static String subpackage(String type) {
        return type.replaceFirst(".*\\.([a-z]+)\\.[A-Z].*", "$1");
    }

    @Test
    void no_dependency_cycle_has_more_than_five_classes() {
        assertEquals(Set.of(), Dependencies.classCycles(host, 5));
    }

    @Test
    void only_the_listed_classes_depend_on_the_local_member_class() {
        Set<String> users = new TreeSet<>();
        Dependencies.uses(host).forEach((user, used) -> {
            if (used.contains(HOST + ".member.LocalMember")) {
                users.add(user.substring(HOST.length() + 1));
            }
        });

        assertEquals(
                Set.of("ConsortNode", "HostedGroup", "StackRequests", "member.MemberChannelHandler", "member.Upcalls"),
                users);
    }

    @Test
    void peer_class_has_no_public_mutable_field() {
        assertEquals(
                List.of(),
                host.get(HOST + ".kernel.peers.Peer").getFields().stream()
                        .filter(field -> field.getModifiers().contains(JavaModifier.PUBLIC)
                                && !field.getModifiers().contains(JavaModifier.FINAL))
                        .toList());
    }

    @Test
    void layer_and_cycle_rules_detect_planted_dependency_violations() {
        JavaClasses both = new ClassFileImporter().importClasses(Left.class, Right.class);
        String left = Left.class.getPackageName();
        String right = Right.class.getPackageName();

        assertEquals(
                Set.of(Left.class.getName() + " uses " + Right.class.getName()),
                Dependencies.upwards(both, List.of(left, right)));
        assertEquals(Set.of(right + " is in no layer"), Dependencies.upwards(both, List.of(left)));
        assertEquals(Set.of(Set.of(Left.class.getName(), Right.class.getName())), Dependencies.classCycles(both, 1));
        assertEquals(Set.of(), Dependencies.classCycles(both, 2));
    }
}
