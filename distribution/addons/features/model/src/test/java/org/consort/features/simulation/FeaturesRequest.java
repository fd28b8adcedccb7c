package org.consort.features.simulation;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.consort.MemberId;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.SeededRandom;

/** A change that a client has submitted, and its outcome. */
final class FeaturesRequest {

    /**
     * A defect of a feature's version. The version's document contains the name of the defect, optionally followed by
     * the name of the only node that the defect affects.
     */
    enum Defect {
        NONE,
        UNRESOLVED,
        UNHEALTHY,
        BLOCKS,
        KILLS;

        boolean affects(FeatureDefinition feature, String node) {
            return feature.json().equals(name()) || feature.json().equals(name() + " " + node);
        }
    }

    private static final List<String> NAMES = List.of("shop", "mail", "audit", "search");
    private static final List<String> CONDITIONS = List.of("", "name=b", "name=a or name=e", "not name=c");
    private static final int SHARED_JARS = 4;

    /**
     * The mark that identifies a word of a test jar. Each word contains its position, the jar's number and this mark,
     * so a chunk can be recognized without decoding its entry. The mark is in the last bytes, where other entries have
     * the high bytes of a number, or text.
     */
    private static final long MARK = 0x7A5CL;

    final MemberId submitter;
    final FeatureChange change;
    Optional<FeaturesDeployment> deployment = Optional.empty();
    boolean isRefused;

    FeaturesRequest(MemberId submitter, FeatureChange change) {
        this.submitter = submitter;
        this.change = change;
    }

    /**
     * Returns a random change that is usually valid for the installed features. The version must be unique in the run.
     */
    static FeatureChange draw(SeededRandom random, FeatureSet installed, int version, boolean defects) {
        String name = random.pick(NAMES);
        boolean exists = installed.get(name).isPresent() ^ random.chance(0.05);
        FeatureChange change;
        if (exists && random.chance(0.25)) {
            change = FeatureChange.remove(name);
        } else {
            FeatureArchive.Builder archive =
                    FeatureArchive.builder("test:" + name + ":" + version, defects ? defect(random) : "");
            for (int i = random.below(4); i > 0; i--) {
                int jar = random.chance(0.5) ? random.below(SHARED_JARS) : SHARED_JARS * version + i;
                archive.bundle("test:jar" + jar + ":1", jar(jar));
            }
            change = exists ? FeatureChange.update(archive.build()) : FeatureChange.install(archive.build());
            change = random.chance(0.3) ? change.where(random.pick(CONDITIONS)) : change;
        }
        change = change.timeout(Duration.ofSeconds(random.between(3, 10)));
        return random.chance(0.12) ? change.dryRun() : change;
    }

    private static String defect(SeededRandom random) {
        if (random.chance(0.8)) {
            return "";
        }
        Defect defect = random.chance(0.15)
                ? Defect.KILLS
                : random.pick(List.of(Defect.UNRESOLVED, Defect.UNHEALTHY, Defect.BLOCKS));
        return random.chance(0.3)
                ? defect.name()
                : defect + " " + RandomSchedules.name(random.below(FeaturesRun.NODES));
    }

    /**
     * Returns the content of the jar with this number. Most jars are small. Some fill exactly one chunk, some need two,
     * and a few need more chunks than the submitter sends at once.
     */
    private static byte[] jar(int number) {
        int words = number % 61 == 9 ? 75_000 : number % 13 == 1 ? 9_000 : number % 29 == 6 ? 8_192 : 1 + number % 50;
        ByteBuffer jar = ByteBuffer.allocate(words * Long.BYTES);
        for (long word = 0; word < words; word++) {
            jar.putLong(word << 40 | (long) number << 16 | MARK);
        }
        return jar.array();
    }

    /** If the entry ends with a chunk of a jar, returns a number that identifies the chunk. */
    static OptionalLong chunkIn(ByteBuffer entry) {
        long last = entry.remaining() < Long.BYTES ? 0 : entry.duplicate().getLong(entry.limit() - Long.BYTES);
        return (last & 0xFFFF) == MARK ? OptionalLong.of(last) : OptionalLong.empty();
    }

    /** Returns the ID of the bundle that a chunk belongs to. */
    static String bundleOf(long chunk) {
        return "test:jar" + (chunk >> 16 & 0xFFFFFF) + ":1";
    }
}
