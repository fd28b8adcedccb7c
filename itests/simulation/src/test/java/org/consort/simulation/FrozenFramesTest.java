package org.consort.simulation;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.base.wire.FirstLog;
import org.consort.host.base.wire.ForceFrame;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.JoinResponse;
import org.consort.host.base.wire.LastView;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.base.wire.LogStatus;
import org.consort.host.base.wire.MemberReport;
import org.consort.host.base.wire.StackEntry;
import org.consort.host.base.wire.StateCopy;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads the frames that each release sent. Never change these files: if this test fails, a user's rolling upgrade would
 * fail too.
 */
class FrozenFramesTest {

    private static final Path RELEASES = Path.of("src/test/resources/formats");
    private static final HexFormat HEX = HexFormat.of();
    private static final List<ProtocolFactory> PROTOCOLS = List.of(new RingFactory(), new QuorumFactory());
    private static final String FOLLOWER = "c";

    /**
     * A sample host frame, with its reader and writer. All numbers in a sample differ, so that swapped fields are
     * detected.
     */
    private record Sample<T>(T value, Function<ByteReader, T> reader, BiFunction<T, ByteWriter, ByteWriter> writer) {
        String hex() {
            return HEX.formatHex(writer.apply(value, new ByteWriter()).toBytes());
        }
    }

    static List<Path> releases() throws IOException {
        try (Stream<Path> folders = Files.list(RELEASES)) {
            return folders.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void host_frames_are_decoded_and_encoded_as_recorded_for_each_consort_release(Path release) throws IOException {
        List<String> frames = Files.readAllLines(release.resolve("host.txt"));

        assertFalse(frames.isEmpty());
        for (int i = 0; i < frames.size(); i++) {
            Sample<?> sample = samples().get(i);
            assertEquals(sample.value(), sample.reader().apply(ByteReader.of(HEX.parseHex(frames.get(i)))));
            assertEquals(frames.get(i), sample.hex(), sample.value().toString());
        }
    }

    /** The follower receives only the recorded frames. The other members do not run. */
    @ParameterizedTest
    @MethodSource("releases")
    void follower_delivers_the_recorded_messages_and_views_from_the_frames_of_each_release(Path release)
            throws IOException {
        for (ProtocolFactory protocol : PROTOCOLS) {
            ProtocolSim sim = started(protocol);
            Protocol follower = sim.machine(FOLLOWER);
            for (String line : Files.readAllLines(release.resolve(protocol.type() + "-frames.txt"))) {
                String[] fields = line.split(" ");
                long now = Long.parseLong(fields[0]);
                ByteBuffer frame = ByteBuffer.wrap(HEX.parseHex(fields[2]));
                follower.onFrame(new MemberId(fields[1], 1), Slab.copyOf(frame), 0, frame.capacity(), now);
                follower.flush(now);
            }

            assertEquals(Files.readAllLines(release.resolve(protocol.type() + "-log.txt")), logOfFollower(sim));
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "consort.freeze", matches = "[0-9a-f]{8,}")
    void generate_the_frozen_frames_for_a_new_release() throws IOException {
        Path release = Files.createDirectories(RELEASES.resolve(System.getProperty("consort.freeze")));
        Files.write(
                release.resolve("host.txt"), samples().stream().map(Sample::hex).toList(), CREATE_NEW);
        for (ProtocolFactory protocol : PROTOCOLS) {
            ProtocolSim sim = started(protocol);
            List<String> frames = new ArrayList<>();
            sim.tap((from, to, body) -> {
                if (to.name().equals(FOLLOWER)) {
                    byte[] bytes = new byte[body.remaining()];
                    body.duplicate().get(bytes);
                    frames.add(sim.clock().nowNanos() + " " + from.name() + " " + HEX.formatHex(bytes));
                }
            });
            // A single block takes the ring's shortcut.
            sim.submit("b", Delivery.ATOMIC);
            pass(sim, 50);
            for (Fault fault : List.of(new Fault.Leave("d"), new Fault.Crash("a", true, -1))) {
                submitAtEveryLevel(sim);
                sim.inject(fault);
                pass(sim, 100);
            }
            submitAtEveryLevel(sim);
            Files.write(release.resolve(protocol.type() + "-frames.txt"), frames, CREATE_NEW);
            Files.write(release.resolve(protocol.type() + "-log.txt"), logOfFollower(sim), CREATE_NEW);
        }
    }

    private static ProtocolSim started(ProtocolFactory protocol) {
        ProtocolSim sim =
                new ProtocolSim(protocol, Schedule.quiet(1, 4).load(new Schedule.Load(0, 0, 100, 1)), Trace.last(0));
        sim.start();
        // Wait until the links are up.
        pass(sim, 20);
        return sim;
    }

    private static void submitAtEveryLevel(ProtocolSim sim) {
        for (Delivery level : Delivery.values()) {
            sim.submit("b", level);
        }
        pass(sim, 50);
    }

    private static void pass(ProtocolSim sim, long millis) {
        sim.until(sim.clock().nowNanos() + millis * VirtualClock.MILLI, () -> false);
    }

    private static List<String> logOfFollower(ProtocolSim sim) {
        Stream<String> views = sim.history().all(Event.Installed.class).stream()
                .filter(event -> event.at().name().equals(FOLLOWER))
                .map(event -> "view "
                        + event.view().members().stream()
                                .map(member -> member.id().name())
                                .toList() + " at "
                        + event.view().index());
        Stream<String> messages = sim.history().all(Event.Delivered.class).stream()
                .filter(event -> event.at().name().equals(FOLLOWER))
                .map(event -> "message " + event.tag() + " at " + event.index());
        return Stream.concat(views, messages).toList();
    }

    /** Returns the samples in the order of the lines in the recorded files. Add new samples at the end. */
    private static List<Sample<?>> samples() {
        MemberId id = new MemberId("a", 1);
        Member member = new Member(2, id, Map.of("tcp", "192.0.2.1:7800"), Map.of("zone", "east"));
        StateCopy copy = new StateCopy(StateCopy.Kind.LOG, true, 3, 4, 5, List.of(6L), Optional.empty());
        StateCopy.Side side = new StateCopy.Side(7, 8, 9, 10, 11, 12, 13);
        StateCopy active = new StateCopy(StateCopy.Kind.ACTIVE, false, 3, 4, 5, List.of(), Optional.of(side));
        ProtocolStack stack = new ProtocolStack("quorum", "tcp", Map.of("storage", "durable"));
        List<String> protocols = List.of("ring/1.0");
        List<String> models = List.of("database/1.0");
        List<String> names = List.of("b", "c");
        return List.of(
                new Sample<>(
                        new Heartbeat(active, true, 20, 21, LogStatus.UNWRITTEN, 22),
                        Heartbeat::read,
                        Heartbeat::write),
                new Sample<>(
                        new JoinRequest(
                                member,
                                "192.0.2.2:7800",
                                protocols,
                                models,
                                copy,
                                names,
                                20,
                                new LogPosition(21, 22, 23),
                                new FirstLog(24, 25)),
                        JoinRequest::read,
                        JoinRequest::write),
                new Sample<>(
                        new JoinResponse(
                                JoinResponse.Verdict.WAIT, "why", "tcp", List.of("192.0.2.3:7800"), 20, names, copy),
                        JoinResponse::read,
                        JoinResponse::write),
                new Sample<>(
                        new LogAnnouncement(
                                member,
                                copy,
                                20,
                                LogAnnouncement.Activity.WRITING,
                                protocols,
                                models,
                                true,
                                21,
                                22,
                                new LogAnnouncement.Refusal(LogAnnouncement.Cause.DUPLICATE, "why")),
                        LogAnnouncement::read,
                        LogAnnouncement::write),
                new Sample<>(
                        new MemberReport(20, 21, 22, 23, 24, 25, 26, 27, new MemberReport.Capacity(29, 28)),
                        MemberReport::read,
                        MemberReport::write),
                new Sample<>(new CrashReport(id, 20, 21, 22, Set.of(23), true), CrashReport::read, CrashReport::write),
                force(new ForceFrame.Ask(20, 21, true, stack)),
                force(new ForceFrame.Offer(20, copy, 21, 22, true, false, "why")),
                force(new ForceFrame.Go(20, 21, true, false, names, stack)),
                force(new ForceFrame.Done(20, 21, 22, 23, names, "why")),
                stackEntry(new StackEntry.Proposal(20, stack, true)),
                stackEntry(new StackEntry.Answer(20, 21, true, "why")),
                stackEntry(new StackEntry.Endpoint(20, "192.0.2.4:7800")),
                // This record is not a frame, but an upgraded node must be able to read it from its own disk.
                new Sample<>(
                        new LastView(
                                new CrashReport(id, 20, 21, 22, Set.of(23), true),
                                names,
                                List.of("tcp 192.0.2.5:7800"),
                                Map.of("d", "192.0.2.6:7800")),
                        LastView::read,
                        LastView::write));
    }

    private static Sample<ForceFrame> force(ForceFrame frame) {
        return new Sample<>(frame, ForceFrame::read, ForceFrame::write);
    }

    private static Sample<StackEntry> stackEntry(StackEntry entry) {
        return new Sample<>(entry, StackEntry::read, StackEntry::write);
    }
}
