package org.consort.testkit.sim;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.MemberId;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Sends the crash reports of a simulated process to other nodes, as far as the network allows. No reports are sent if
 * the whole machine fails.
 */
final class SimCrashReporter implements CrashReporter {

    private static final long RETRY_NANOS = 50 * VirtualClock.MILLI;
    private static final int TRIES = 200;

    private final SimProcess process;
    private final SeededRandom random;
    private final Map<String, Report> reports = new LinkedHashMap<>();

    private record Report(List<String> addresses, byte[] message) {}

    SimCrashReporter(SimProcess process) {
        this.process = process;
        this.random = process.context().random.split();
    }

    /** Encodes the message that reports a member's crash. */
    static byte[] message(SimProcess.Use use, MemberId member, byte[] content) {
        return new ByteWriter()
                .putText(use.transport())
                .putText(use.group())
                .putId(member)
                .putBytes(content)
                .toBytes();
    }

    @Override
    public void set(String key, List<String> addresses, byte[] message) {
        if (process.runs()) {
            reports.put(key, new Report(addresses, message));
        }
    }

    @Override
    public void remove(String key) {
        if (process.runs()) {
            reports.remove(key);
        }
    }

    @Override
    public void send(String key) {
        Report report = process.runs() ? reports.remove(key) : null;
        if (report != null) {
            send(report);
        }
    }

    boolean hasReports() {
        return !reports.isEmpty();
    }

    void clear() {
        reports.clear();
    }

    /** Sends all registered reports. Called when the process has ended but its machine is still running. */
    void send() {
        reports.values().forEach(this::send);
    }

    private void send(Report report) {
        for (String address : report.addresses()) {
            later(random.between(1, 30) * VirtualClock.MILLI, address, report.message(), TRIES);
        }
    }

    private void later(long nanos, String address, byte[] message, int tries) {
        process.context().clock.after(nanos, () -> {
            if (!deliver(address, message) && tries > 1) {
                later(RETRY_NANOS, address, message, tries - 1);
            }
        });
    }

    private boolean deliver(String address, byte[] message) {
        SimContext context = process.context();
        MemberId here = new MemberId(process.name(), 1);
        MemberId there = new MemberId(SimContext.nodeAt(address), 1);
        ByteReader in = ByteReader.of(message);
        SimProcess.Use use = new SimProcess.Use(in.getText(), in.getText());
        MemberId dead = in.getId();
        byte[] content = in.getBytes(Integer.MAX_VALUE);
        if (context.network.isCut(here, there)
                || context.network.isCut(there, here)
                || context.network.blocked(process.name(), address).isPresent()) {
            return false;
        }
        return context.at(address)
                .filter(SimProcess::listens)
                .flatMap(target -> target.channel(use))
                .map(channel -> channel.reported(dead, content))
                .orElse(false);
    }
}
