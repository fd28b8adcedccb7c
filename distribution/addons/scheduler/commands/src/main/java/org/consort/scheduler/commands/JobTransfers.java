package org.consort.scheduler.commands;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consort.commands.CommandException;
import org.consort.commands.Conversation;
import org.consort.commands.Endpoint;
import org.consort.commands.Json;
import org.consort.internal.FileTrees;
import org.consort.scheduler.archive.Tar;

/**
 * Implements the client side of {@code job submit --input} and {@code job fetch}. Both commands stream the archive, so
 * they need neither memory nor disk space for it.
 */
final class JobTransfers {

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int PROBLEM_BYTES = 4096;

    private JobTransfers() {}

    /** Prints how much was transferred, at most once a second. */
    private static final class Meter {

        private final String verb;
        private final long totalBytes;
        private final Consumer<String> progress;
        private long bytes;
        private long reportedNanos = System.nanoTime();

        Meter(String verb, long totalBytes, Consumer<String> progress) {
            this.verb = verb;
            this.totalBytes = totalBytes;
            this.progress = progress;
        }

        void add(int more) {
            bytes += more;
            if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
                reportedNanos = System.nanoTime();
                progress.accept(verb + " " + size(bytes) + " of " + size(totalBytes) + " ("
                        + Math.min(100, bytes * 100 / totalBytes) + " %)");
            }
        }
    }

    private static String size(long bytes) {
        return bytes < 10 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
    }

    static String submit(Conversation talk, Endpoint.Request plain) throws IOException {
        if (!(talk.values().get("--input") instanceof String name)) {
            return talk.send(plain);
        } else if (talk.values().containsKey("--in")) {
            throw new IllegalArgumentException(
                    "--input fills the job's own directory, and --in names one on shared storage: use one of them");
        } else if (name.isEmpty() || !Files.exists(talk.directory().resolve(name))) {
            throw new IllegalArgumentException("the input '" + name + "' does not exist");
        }
        Path source = talk.directory().resolve(name).toRealPath();
        String target = plain.target().replaceFirst("/jobs$", "/job-input");
        long bytes = checkSize(talk, source, new Endpoint.Request("GET", target, plain.timeout()));
        InputStream spec = new SequenceInputStream(
                new ByteArrayInputStream(plain.body().orElseThrow()), new ByteArrayInputStream(new byte[] {'\n'}));
        try (InputStream archive = metered(Tar.pack(source), new Meter("uploaded", bytes, talk.progress()))) {
            String text = talk.send(new Endpoint.Request("POST", target + "?progress=true", plain.timeout())
                    .withUpload(new SequenceInputStream(spec, archive)));
            // A streamed response has HTTP status 200 even if it ends with an error, so check the status in its body.
            if (Json.parse(text).get("status") instanceof Number status) {
                throw Conversation.refusal(status.intValue(), text);
            }
            return text;
        } catch (UncheckedIOException e) {
            throw new IOException("cannot pack " + source + ", and no job was submitted: " + e.getMessage(), e);
        }
    }

    private static long checkSize(Conversation talk, Path source, Endpoint.Request limitRequest) throws IOException {
        long bytes;
        try {
            bytes = Tar.inspect(source).checkedBytes();
        } catch (FileSystemException e) {
            throw new IOException("cannot read " + e.getFile(), e);
        }
        if (Json.parse(talk.send(limitRequest)).get("limitBytes") instanceof Number limit
                && bytes > limit.longValue()) {
            throw new CommandException(
                    CommandException.FAILED,
                    "the input has " + size(bytes) + ", but the node accepts only " + size(limit.longValue())
                            + ": free some of its disk, raise its input.limit.bytes, or use shared storage with --in");
        }
        return bytes;
    }

    /**
     * Wraps the archive stream to report progress. Read errors are thrown as unchecked exceptions, so that they are not
     * mistaken for errors of the connection.
     */
    private static InputStream metered(InputStream archive, Meter meter) {
        return new FilterInputStream(archive) {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                try {
                    int read = super.read(bytes, offset, length);
                    meter.add(Math.max(0, read));
                    return read;
                } catch (IOException e) {
                    throw new UncheckedIOException(e.getMessage(), e);
                }
            }
        };
    }

    /**
     * Downloads a job's result or checkpoint into a new directory. The directory appears under its name only when it is
     * complete.
     */
    static String fetch(Conversation talk, Endpoint.Request show) throws IOException {
        Path target = talk.directory()
                .resolve(String.valueOf(
                        talk.values().getOrDefault("DIRECTORY", talk.values().get("JOB"))))
                .toAbsolutePath()
                .normalize();
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandException(CommandException.FAILED, target + " already exists: name a new directory");
        }
        Map<String, Object> job = Json.parse(talk.send(show));
        Map<?, ?> archive = choose(job, talk.values().containsKey("--checkpoint"));
        Path draft = target.resolveSibling(
                target.getFileName() + ".partial-" + ProcessHandle.current().pid());
        try {
            Files.createDirectory(draft);
        } catch (FileSystemException e) {
            throw new IOException("cannot create a directory in " + target.getParent(), e);
        }
        try {
            download(
                    talk,
                    new Endpoint.Request("GET", show.target() + "/archives/" + archive.get("sha256"), show.timeout())
                            .streamed(),
                    archive,
                    draft);
            Files.move(draft, target);
        } finally {
            FileTrees.delete(draft);
        }
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("job", String.valueOf(job.get("id")));
        facts.put("state", String.valueOf(job.get("state")));
        archive.forEach((name, value) -> facts.put(String.valueOf(name), value));
        facts.put("directory", target.toString());
        return new String(Json.write(facts), StandardCharsets.UTF_8);
    }

    private static Map<?, ?> choose(Map<String, Object> job, boolean wantsCheckpoint) {
        // Take the first archive that an attempt has written. This skips the input, whose attempt number is 0.
        return Stream.of(
                        wantsCheckpoint ? List.of() : job.getOrDefault("files", List.of()),
                        job.getOrDefault("checkpoints", List.of()))
                .flatMap(list -> ((List<?>) list).stream())
                .map(each -> (Map<?, ?>) each)
                .filter(each -> each.get("attempt") instanceof Number attempt && attempt.intValue() > 0)
                .findFirst()
                .orElseThrow(
                        () -> new CommandException(
                                CommandException.FAILED,
                                "job '" + job.get("id") + "' is " + job.get("state") + ", and has no "
                                        + (wantsCheckpoint ? "" : "result and no ")
                                        + "checkpoint. A job has a result when it has ended with files in its own directory, until it is cancelled"));
    }

    private static void download(Conversation talk, Endpoint.Request request, Map<?, ?> archive, Path directory)
            throws IOException {
        long bytes = archive.get("bytes") instanceof Number number ? number.longValue() : 0;
        Meter meter = new Meter("downloaded", Math.max(1, bytes), talk.progress());
        // Keep the start of the body. The HTTP status may be known only at the end, and for an error, the body is the
        // error's text instead of an archive.
        ByteArrayOutputStream start = new ByteArrayOutputStream();
        try (OutputStream tar = Tar.unpack(directory)) {
            int status = talk.node().exchange(request, new FilterOutputStream(tar) {
                @Override
                public void write(byte[] piece, int offset, int length) throws IOException {
                    start.write(piece, offset, Math.min(length, PROBLEM_BYTES - start.size()));
                    meter.add(length);
                    out.write(piece, offset, length);
                }

                @Override
                public void flush() {
                    // Do not flush. Only tar's exit code determines whether the unpacking has succeeded.
                }
            });
            if (status != Endpoint.OK) {
                throw Conversation.refusal(status, start.toString(StandardCharsets.UTF_8));
            } else if (meter.bytes != bytes) {
                // The node withholds the last bytes of an archive whose digest is wrong.
                throw new IOException("it has ended after " + meter.bytes + " of " + bytes
                        + " bytes; the node's log says why. Try again");
            }
        } catch (IOException e) {
            throw new IOException("the download has failed, and nothing was saved: " + e.getMessage(), e);
        }
        // Check for unsafe links and devices, because the member that ran the job may have forged the archive.
        Tar.inspect(directory).checkedBytes();
    }
}
