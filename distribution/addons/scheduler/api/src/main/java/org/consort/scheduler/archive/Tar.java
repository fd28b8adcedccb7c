package org.consort.scheduler.archive;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.StreamSupport;
import org.consort.internal.Daemons;

/**
 * Packs and unpacks the directories of jobs with the system's {@code tar}. It preserves permissions, times and links,
 * never follows a link, and writes nothing outside the target directory. The methods block.
 */
public final class Tar {

    /** The path at which a running job sees its own directory. */
    public static final Path JOB_DIRECTORY = Path.of("/job");

    /** The estimated overhead of one entry in an archive: its header, its padding, and room for a long name. */
    private static final int ENTRY_BYTES = 2048;

    private static final int TRAILER_BYTES = 10_240;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int MAX_MESSAGE_BYTES = 600;

    /** The bit in a file's mode that is set for character and block devices, but not for pipes or sockets. */
    private static final int DEVICE = 0x2000;

    private Tar() {}

    /**
     * The result of inspecting a directory.
     *
     * @param bytes an estimate of the size of the directory's archive, which errs on the high side
     * @param foreign the device files, and the links that point outside the directory. They would refer to something
     *     else on another machine
     */
    public record Contents(long bytes, List<Path> foreign) {

        /**
         * Returns the estimated size. Throws an exception with the file's name if the directory contains a device or a
         * link that points outside it.
         */
        public long checkedBytes() throws IOException {
            if (!foreign.isEmpty()) {
                throw new IOException(
                        "'" + foreign.get(0)
                                + "' is a link that leaves the directory, or a device: copy the file, or use its path directly");
            }
            return bytes;
        }
    }

    /** Inspects a file, or all files in a directory. The paths in the result are relative to {@code root}. */
    public static Contents inspect(Path root) throws IOException {
        long[] bytes = {TRAILER_BYTES};
        List<Path> foreign = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                bytes[0] += ENTRY_BYTES;
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                bytes[0] += ENTRY_BYTES + attributes.size();
                Path name = root.relativize(file);
                if (attributes.isSymbolicLink()
                        ? leaves(root, name, Files.readSymbolicLink(file))
                        : attributes.isOther() && isDevice(file)) {
                    foreign.add(name);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return new Contents(bytes[0], List.copyOf(foreign));
    }

    /**
     * Returns true if a symbolic link points outside the root. If the target has a {@code ..} after a name, the file
     * system must resolve it, because the result depends on whether that name is itself a link.
     */
    private static boolean leaves(Path root, Path link, Path target) throws IOException {
        boolean goesBack = StreamSupport.stream(target.spliterator(), false)
                .map(Path::toString)
                .dropWhile(name -> !target.isAbsolute() && name.matches("\\.\\.?"))
                .anyMatch(".."::equals);
        if (!goesBack) {
            return target.isAbsolute()
                    ? !target.startsWith(JOB_DIRECTORY)
                    : link.resolveSibling(target).normalize().startsWith("..");
        }
        Path file = root.resolve(link);
        return target.isAbsolute() || !Files.exists(file) || !file.toRealPath().startsWith(root.toRealPath());
    }

    private static boolean isDevice(Path file) throws IOException {
        return ((int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS) & DEVICE) != 0;
    }

    /**
     * Returns a tar archive of a file, or of the contents of a directory. If the archive is incomplete, the stream
     * throws an exception instead of reporting its end.
     */
    public static InputStream pack(Path source) throws IOException {
        return output(
                Files.isDirectory(source)
                        ? Run.start(source, "-cf", "-", ".")
                        : Run.start(source.resolveSibling("."), "-cf", "-", "./" + source.getFileName()));
    }

    /**
     * Like {@link #pack}, but produces the same bytes each time, as long as the directory does not change. Requires GNU
     * tar.
     */
    public static InputStream packReproducibly(Path directory) throws IOException {
        return output(Run.start(directory, "--format=gnu", "--sort=name", "--numeric-owner", "-cf", "-", "."));
    }

    private static InputStream output(Run tar) {
        return new FilterInputStream(tar.process().getInputStream()) {
            @Override
            public int read() throws IOException {
                return checked(super.read());
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return checked(super.read(bytes, offset, length));
            }

            private int checked(int result) throws IOException {
                if (result < 0) {
                    tar.await();
                }
                return result;
            }

            @Override
            public void close() {
                tar.process().destroyForcibly();
            }
        };
    }

    /**
     * Returns a stream that unpacks the archive written to it into an existing directory. Its {@code close} waits until
     * the unpacking has finished, and throws if it has failed.
     */
    public static OutputStream unpack(Path directory) throws IOException {
        Run tar = Run.start(directory, "-xf", "-", "--no-same-owner", "--no-same-permissions");
        return new FilterOutputStream(tar.process().getOutputStream()) {
            @Override
            public void write(byte[] bytes, int offset, int length) {
                try {
                    out.write(bytes, offset, length);
                } catch (IOException hasExited) {
                    // tar has exited, because it needs no more padding or has failed. Let the writer continue, because
                    // it may still detect that the archive is damaged.
                }
            }

            @Override
            public void close() throws IOException {
                try {
                    out.close();
                } catch (IOException hasExited) {
                    // tar has already exited. Its exit code, which is checked below, gives the reason.
                }
                tar.await();
            }
        };
    }

    /** Like {@link InputStream#transferTo}, with a buffer that is as large as a pipe. */
    public static long copy(InputStream in, OutputStream out) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        long total = 0;
        for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
            out.write(buffer, 0, length);
            total += length;
        }
        return total;
    }

    private record Run(Process process, Thread errorReader, StringBuilder errors) {

        static Run start(Path directory, String... arguments) throws IOException {
            ProcessBuilder builder = new ProcessBuilder("tar").directory(directory.toFile());
            builder.command().addAll(List.of(arguments));
            builder.environment().remove("TAR_OPTIONS");
            // Without this variable, tar on macOS adds an extra file with the attributes of each file.
            builder.environment().put("COPYFILE_DISABLE", "1");
            // The messages are filtered by their English text.
            builder.environment().put("LANGUAGE", "C");
            Process process = builder.start();
            StringBuilder errors = new StringBuilder();
            return new Run(process, Daemons.start(() -> readErrors(process, errors), "consort-tar"), errors);
        }

        private static void readErrors(Process process, StringBuilder errors) {
            try (InputStream in = process.getErrorStream()) {
                errors.append(new String(in.readNBytes(MAX_MESSAGE_BYTES), StandardCharsets.UTF_8));
                in.transferTo(OutputStream.nullOutputStream());
            } catch (IOException wasKilled) {
                // tar was killed, which its exit code will report.
            }
        }

        void await() throws IOException {
            try {
                if (process.waitFor() != 0) {
                    errorReader.join();
                    throw new IOException(errors.toString()
                            .lines()
                            .filter(line -> !line.contains("Removing leading"))
                            .findFirst()
                            .orElse("tar has exited with code " + process.exitValue()));
                }
            } catch (InterruptedException e) {
                process.destroyForcibly();
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("tar was interrupted");
            }
        }
    }
}
