package org.consort.scheduler.checkpoint;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;

/**
 * Identifies an archive of a job's directory. The ID is also the name of the archive's file, so a member can verify its
 * copy without any other information.
 *
 * @param job the id of the job
 * @param token the token of the attempt that wrote the archive or, for an input, the revision at which its upload was
 *     announced
 * @param sequence 0 for the input; it increases with each later archive
 * @param sha256 the digest of the archive, in hexadecimal
 */
public record ArchiveId(String job, long token, long sequence, String sha256) {

    private static final Pattern NAME =
            Pattern.compile("([A-Za-z0-9._-]{1,64})\\.([0-9]{1,18})\\.([0-9]{1,18})\\.([0-9a-f]{64})\\.tar");

    /**
     * Reads an ID that is encoded as its file name. Throws {@link MalformedException} if the name is not a valid
     * archive name.
     */
    public static ArchiveId read(ByteReader in) {
        return parse(in.getText()).orElseThrow(() -> new MalformedException("an invalid name of a checkpoint"));
    }

    static Optional<ArchiveId> parse(String fileName) {
        Matcher parts = NAME.matcher(fileName);
        return parts.matches()
                ? Optional.of(new ArchiveId(
                        parts.group(1), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3)), parts.group(4)))
                : Optional.empty();
    }

    public String fileName() {
        return job + "." + token + "." + sequence + "." + sha256 + ".tar";
    }
}
