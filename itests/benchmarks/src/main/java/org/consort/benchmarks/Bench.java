package org.consort.benchmarks;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The command-line entry point of the benchmarks. Each measured run prints one line of {@code key=value} pairs.
 * {@code docs/internals/benchmarks.md} explains the keys.
 */
public final class Bench {

    private static final String USAGE = """
            PEER WORK SIZE [N] [k=v...]     one run; PEER: consort consort-quorum consort-ratis consort-api ring jgroups-tcp jgroups-tcp-seq2 jgroups-raft zookeeper etcd hazelcast
                                            WORK: all one lat fail pause cut switch put cas lock handover read
            idle PEER [k=v...]              PEER: consort jgroups hazelcast consort-etcd etcd
            compare [NAME|JAR...] [k=v...]  protocols beside ring and quorum; keys: members seed processes warm meas jvm out
            features [PATTERN...] [k=v...]  every feature beside a peer or a baseline
            summary < LINES                 medians
            page RESULTS FOLDER             medians as a page with a picture
            machine                         what the page says of this machine""";

    private Bench() {}

    /** Exits with 1 if the run failed, with 2 if the arguments are invalid. */
    public static void main(String[] arguments) throws IOException {
        List<String> words = Arrays.asList(arguments);
        if (words.equals(List.of("summary"))) {
            Summary.main(arguments);
            return;
        }
        if (words.equals(List.of("machine"))) {
            System.out.println(ResultsPage.machine());
            return;
        }
        if (words.size() == 3 && words.get(0).equals("page")) {
            ResultsPage.write(Path.of(words.get(1)), Path.of(words.get(2)));
            return;
        }
        RunFolders folders = RunFolders.configured(words.contains("disk=yes"));
        folders.cleanUpAtExit();
        if (words.indexOf("compare") == 0) {
            System.exit(compare(words.subList(1, words.size()), folders));
        }
        int status = 2;
        try {
            Run run = runOf(words, folders);
            status = 1;
            System.out.println(run.line());
            status = 0;
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + USAGE);
        } catch (IOException | InterruptedException | IllegalStateException e) {
            System.out.println(kindOf(words).add("error", String.valueOf(e.getMessage())));
            System.err.println("see the members' messages in " + folders.logs());
        }
        System.exit(status);
    }

    /** Runs a protocol comparison and returns the exit status. */
    private static int compare(List<String> words, RunFolders folders) {
        try {
            new ProtocolComparison(words, folders).run(System.out);
            return 0;
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            return 2;
        } catch (FileSystemException e) {
            System.err.println("the results can't be written; name another directory with out=: " + e);
            return 1;
        } catch (IOException | InterruptedException | IllegalStateException e) {
            System.err.println(e.getMessage());
            return 1;
        } catch (NoClassDefFoundError e) {
            System.err.println("a protocol needs the class " + e.getMessage()
                    + ", which is not in its jar: copy the library into the jar, as the template does with bnd");
            return 1;
        }
    }

    private static Run runOf(List<String> words, RunFolders folders) {
        return words.indexOf("idle") == 0
                ? IdleRun.of(words.subList(1, words.size()), folders)::run
                : new GroupRun(RunPlan.of(words), folders)::run;
    }

    /**
     * Returns a line with the parameters of the run, so that a failed run can be identified in the output of a batch.
     */
    private static ResultLine kindOf(List<String> words) {
        ResultLine line = new ResultLine().add("peer", words.get(0)).add("work", words.get(1));
        if (!words.get(0).equals("idle")) {
            line.add("size", words.get(2));
        }
        words.stream()
                .skip(2)
                .filter(word -> word.indexOf('=') > 0)
                .forEach(word -> line.addAll(ResultLine.parse(word)));
        return line;
    }

    @FunctionalInterface
    private interface Run {
        ResultLine line() throws IOException, InterruptedException;
    }
}
