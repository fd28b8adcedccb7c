package org.consort.shell;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.Features;

/** Prints the features of a group, and their history. */
record FeatureTables(Features features, PrintStream out, boolean json) {

    void list() {
        TextTable table = new TextTable("feature", "version", "bundles", "where");
        for (FeatureDefinition each : features.installed().features()) {
            table.row(each.name(), each.version(), each.bundles().size(), orDash(each.where()));
        }
        if (json) {
            out.println(Json.of(
                    Map.of("features", table.rows(), "problems", problems().rows())));
            return;
        }
        table.print(out, false);
        printUnlessEmpty(problems());
    }

    void show(String name) {
        FeatureDefinition feature = features.installed()
                .get(name)
                .orElseThrow(() -> new CommandFailure(
                        "feature '" + name + "' is not installed; 'feature list' shows the installed features"));
        TextTable head = new TextTable("feature", "id", "where").row(name, feature.id(), orDash(feature.where()));
        TextTable bundles = new TextTable("bundle", "size", "sha256");
        feature.bundles().forEach(each -> bundles.row(each.id(), each.sizeBytes(), each.sha256()));
        if (json) {
            Map<String, Object> facts = new LinkedHashMap<>(head.rows().get(0));
            facts.put("bundles", bundles.rows());
            facts.put("problems", problems().rows());
            facts.put("document", feature.json());
            out.println(Json.of(facts));
            return;
        }
        head.print(out, false);
        printUnlessEmpty(bundles);
        printUnlessEmpty(problems());
        out.println();
        feature.json().replace("\t", "    ").lines().forEach(line -> out.println(printable(line)));
    }

    void history(int last) {
        List<Deployment> all = new ArrayList<>(features.history());
        features.current().ifPresent(all::add);
        List<Deployment> latest = all.subList(Math.max(0, all.size() - last), all.size());
        if (json) {
            out.println(Json.of(latest.stream().map(FeatureTables::facts).toList()));
            return;
        }
        TextTable table = new TextTable("id", "time", "action", "feature", "submitter", "phase", "reason");
        for (Deployment each : latest) {
            table.row(
                    each.id(),
                    each.time(),
                    each.action(),
                    each.feature(),
                    each.submitter(),
                    each.phase(),
                    orDash(each.reason()));
        }
        table.print(out, false);
    }

    static Map<String, Object> facts(Deployment deployment) {
        TextTable members = new TextTable("member", "step", "problem");
        deployment.members().forEach(each -> members.row(each.member(), each.step(), each.problem()));
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("id", deployment.id());
        facts.put("time", deployment.time());
        facts.put("action", deployment.action());
        facts.put("feature", deployment.feature());
        facts.put("submitter", deployment.submitter());
        facts.put("dryRun", deployment.dryRun());
        facts.put("phase", deployment.phase());
        facts.put("succeeded", deployment.succeeded());
        facts.put("reason", deployment.reason());
        facts.put("members", members.rows());
        return facts;
    }

    /** The members that can't run the group's features. */
    private TextTable problems() {
        TextTable table = new TextTable("member", "problem");
        features.members().stream()
                .filter(each -> !each.problem().isEmpty())
                .forEach(each -> table.row(each.member().name(), printable(each.problem())));
        return table;
    }

    private void printUnlessEmpty(TextTable table) {
        if (!table.rows().isEmpty()) {
            out.println();
            table.print(out, false);
        }
    }

    private String orDash(String text) {
        return text.isEmpty() && !json ? "-" : printable(text);
    }

    /** A text from another member must not control the terminal. */
    private static String printable(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }
}
