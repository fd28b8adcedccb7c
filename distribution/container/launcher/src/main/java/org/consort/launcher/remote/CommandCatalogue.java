package org.consort.launcher.remote;

import java.util.List;

/** All commands. To add one, add a line here; {@link Command} describes the format. */
final class CommandCatalogue {

    private static final String GROUP = "/v1/groups/{GROUP}";
    private static final String ROW = GROUP + "/tables/{TABLE}/row?key={KEY}";
    private static final String REGION = GROUP + "/memory/{REGION}";
    private static final String JOBS = GROUP + "/jobs";
    private static final String JOB = "job=id state exit=exitCode member attempt submitted command why";
    private static final String AGREEMENT = GROUP + "/agreements/{AGREEMENT}";
    private static final String AGREED =
            "agreement=name kind value spread contributors settled frozen=frozen.value detail";
    private static final String FEATURES = GROUP + "/features";
    private static final String DEPLOY_OPTIONS = " [--dry-run] [--timeout SECONDS]";
    private static final String UPLOAD_OPTIONS = " [--where CONDITION] [--repository URL]" + DEPLOY_OPTIONS;
    private static final String DEPLOY = "progress=true&dryRun={--dry-run}&timeoutMillis={--timeout}";
    private static final String VOTERS = "nodes: name role state disk";
    private static final String VERSIONS = "modules: module level installed";
    private static final String PROBLEMS = "problems: member problem";
    private static final String PLACE = "outcome epoch=receipt.epoch index=receipt.index";

    static final List<Command> ALL = List.of(
            new Command(
                    "group list",
                    "GET /v1/groups",
                    "groups: group=name state view=view.number members=view.members epoch self why"),
            new Command("group view [GROUP]", "GET " + GROUP + "/view", "view=number index line policy members"),
            new Command(
                    "group members [GROUP]",
                    "GET " + GROUP + "/members",
                    "members: rank name incarnation ordinal addresses properties"),
            new Command(
                    "group history [GROUP] [--last N]",
                    "GET " + GROUP + "/changes?last={--last}",
                    "records: number epoch=receipt.epoch index=receipt.index type origin decision hash"),
            new Command(
                    "group events [GROUP]",
                    "GET " + GROUP + "/history",
                    "events: id type view=number what=state|stack.protocol members joined left why"),
            new Command("group statistics [GROUP]", "GET " + GROUP + "/statistics", "statistics:"),
            new Command("submit [GROUP] TEXT [--id ID]", "POST " + GROUP + "/messages?id={--id}", PLACE, "TEXT"),
            new Command("stack show [GROUP]", "GET " + GROUP + "/stack", "protocol transport security settings"),
            new Command("stack list", "GET /v1/modules", "protocols transports security"),
            new Command(
                    "stack set [GROUP] PROTOCOL [KEY=VALUE ...] [--transport NAME] [--security LEVEL]",
                    "PUT " + GROUP + "/stack",
                    "outcome epoch after=lastIndex",
                    """
                    {"protocol": "PROTOCOL", "transport": "--transport", "security": "--security", "settings": "KEY=VALUE"}"""),
            new Command("voters list", "GET " + GROUP + "/voters", VOTERS),
            new Command("voters add NAME", "POST " + GROUP + "/voters", VOTERS, "{\"add\": [\"NAME\"]}"),
            new Command("voters remove NAME", "POST " + GROUP + "/voters", VOTERS, "{\"remove\": [\"NAME\"]}"),
            new Command(
                    "voters replace OLD [NEW]",
                    "POST " + GROUP + "/voters",
                    VOTERS,
                    "{\"replace\": [\"OLD\", \"NEW\"]}"),
            new Command("versions list", "GET " + GROUP + "/versions", VERSIONS),
            new Command("versions raise", "POST " + GROUP + "/versions/raise", VERSIONS),
            new Command(
                    "db tables", "GET " + GROUP + "/tables", "tables: table=name revision rows bytes quota=quotaBytes"),
            new Command(
                    "db create TABLE [--quota BYTES]",
                    "PUT " + GROUP + "/tables/{TABLE}",
                    "revision",
                    "{\"quotaBytes\": \"#--quota\"}"),
            new Command(
                    "db get TABLE KEY [--local]", "GET " + ROW + "&read={--local}", "key revision value=text|base64"),
            new Command(
                    "db put TABLE KEY VALUE [--if REVISION]", "PUT " + ROW + "&revision={--if}", "revision", "VALUE"),
            new Command("db delete TABLE KEY", "DELETE " + ROW, "revision"),
            new Command(
                    "db scan TABLE [PREFIX] [--limit N] [--local]",
                    "GET " + GROUP + "/tables/{TABLE}/rows?prefix={PREFIX}&limit={--limit}&read={--local}",
                    "rows: key=key|keyBase64 revision value=text|base64"),
            new Command("lock list", "GET " + GROUP + "/locks", "locks: lock member held token scopes waitsFor"),
            new Command(
                    "lock take TABLE [KEY] [--lease MILLIS] [--wait MILLIS]",
                    "POST " + GROUP + "/locks",
                    "lock token",
                    """
                    {"scopes": [{"table": "TABLE", "key": "KEY"}], "leaseMillis": "#--lease", "waitMillis": "#--wait"}"""),
            new Command(
                    "lock renew LOCK TOKEN [--lease MILLIS]",
                    "PUT " + GROUP + "/locks/{LOCK}?token={TOKEN}",
                    PLACE,
                    "{\"leaseMillis\": \"#--lease\"}"),
            new Command("lock release LOCK TOKEN", "DELETE " + GROUP + "/locks/{LOCK}?token={TOKEN}", PLACE),
            new Command(
                    "memory list",
                    "GET " + GROUP + "/memory",
                    "regions: region=name index size=sizeBytes allocated=allocatedBytes"),
            new Command("memory create REGION BYTES", "PUT " + REGION, PLACE, "{\"sizeBytes\": \"#BYTES\"}"),
            new Command(
                    "memory read REGION OFFSET [--type TYPE] [--length BYTES] [--local]",
                    "GET " + REGION + "?offset={OFFSET}&type={--type}&length={--length}&read={--local}",
                    "value=value|text|base64 index=receipt.index"),
            new Command(
                    "memory write REGION OFFSET VALUE [--type TYPE]",
                    "POST " + REGION + "/put",
                    PLACE,
                    "{\"offset\": \"#OFFSET\", \"type\": \"--type\", \"value\": \"#VALUE\"}"),
            new Command(
                    "memory swap REGION OFFSET EXPECTED VALUE [--type TYPE]",
                    "POST " + REGION + "/cas",
                    "swapped before index=receipt.index",
                    """
                    {"offset": "#OFFSET", "type": "--type", "expected": "#EXPECTED", "value": "#VALUE"}"""),
            new Command(
                    "memory add REGION OFFSET VALUE [--type TYPE]",
                    "POST " + REGION + "/add",
                    "before index=receipt.index",
                    "{\"offset\": \"#OFFSET\", \"type\": \"--type\", \"value\": \"#VALUE\"}"),
            new Command(
                    "change make TYPE [TEXT] [--rule RULE]",
                    "POST " + GROUP + "/changes",
                    "outcome decision epoch=receipt.epoch index=receipt.index",
                    "{\"type\": \"TYPE\", \"text\": \"TEXT\", \"rule\": \"--rule\"}"),
            new Command("job list [--limit N]", "GET " + JOBS + "?limit={--limit}", "jobs: " + JOB),
            new Command("job history [--limit N]", "GET " + JOBS + "?finished=true&limit={--limit}", "jobs: " + JOB),
            new Command("job show JOB [--wait MILLIS]", "GET " + JOBS + "/{JOB}?waitMillis={--wait}", JOB),
            new Command("job output JOB", "GET " + JOBS + "/{JOB}/output", "= text|base64"),
            new Command("job cancel JOB", "POST " + JOBS + "/{JOB}/cancel", JOB),
            new Command(
                    "job submit LINE [--id ID] [--in DIRECTORY] [--time MILLIS] [--cpu SECONDS] [--memory BYTES]"
                            + " [--member NAME] [--after JOB] [--attempts N]",
                    "POST " + JOBS,
                    JOB,
                    """
                    {"shell": "LINE", "id": "--id", "directory": "--in", "timeMillis": "#--time", "cpuSeconds": "#--cpu",
                    "memoryBytes": "#--memory", "member": "--member", "after": ["--after"], "attempts": "#--attempts"}"""),
            new Command("feature install FILE" + UPLOAD_OPTIONS, "POST " + FEATURES + "?where={--where}&" + DEPLOY, ""),
            new Command(
                    "feature update FILE" + UPLOAD_OPTIONS,
                    "POST " + FEATURES + "?action=update&where={--where}&" + DEPLOY,
                    ""),
            new Command("feature remove FEATURE" + DEPLOY_OPTIONS, "DELETE " + FEATURES + "/{FEATURE}?" + DEPLOY, ""),
            new Command(
                    "feature list",
                    "GET " + FEATURES,
                    "features: feature=name version bundles=bundleCount where; " + PROBLEMS),
            new Command(
                    "feature show FEATURE",
                    "GET " + FEATURES + "/{FEATURE}",
                    "feature=name id where; bundles: bundle=id size=sizeBytes sha256; " + PROBLEMS + "; = document"),
            new Command(
                    "feature history [--last N]",
                    "GET " + GROUP + "/deployments?last={--last}",
                    "deployments: id time action feature submitter phase reason"),
            new Command("agree list", "GET " + GROUP + "/agreements", "agreements: " + AGREED),
            new Command("agree view AGREEMENT", "GET " + AGREEMENT, AGREED),
            new Command(
                    "agree open AGREEMENT KIND [--epsilon NUMBER] [--function NAME]", "PUT " + AGREEMENT, PLACE, """
                    {"kind": "KIND", "epsilon": "#--epsilon", "function": "--function"}"""),
            new Command(
                    "agree propose AGREEMENT VALUE",
                    "POST " + AGREEMENT + "/propose",
                    AGREED,
                    "{\"value\": \"#VALUE\"}"),
            new Command(
                    "agree freeze AGREEMENT [--wait MILLIS]",
                    "POST " + AGREEMENT + "/freeze",
                    "value epoch=receipt.epoch index=receipt.index",
                    "{\"waitMillis\": \"#--wait\"}"),
            new Command("agree drop AGREEMENT [--force]", "DELETE " + AGREEMENT, PLACE));

    private CommandCatalogue() {}

    /** The first verbs of all commands, without duplicates. */
    static List<String> verbs() {
        return ALL.stream().map(command -> command.verbs().get(0)).distinct().toList();
    }

    /** The commands that begin with this verb. */
    static List<Command> of(String verb) {
        return ALL.stream()
                .filter(command -> command.verbs().get(0).equals(verb))
                .toList();
    }
}
