package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * Enumerates the crash points of a view change. It counts the frames that each member sends, and generates schedules in
 * which one or two members die immediately before or after a send.
 */
public final class CrashPoints {

    private final ProtocolFactory factory;
    private final Schedule base;
    private final long fromMillis;
    private final long windowMillis;

    /**
     * Creates an enumerator for the sends that occur within a time window of a schedule.
     *
     * @param base a schedule whose fault starts a view change at the beginning of the window
     */
    public CrashPoints(ProtocolFactory factory, Schedule base, long fromMillis, long windowMillis) {
        this.factory = factory;
        this.base = base;
        this.fromMillis = fromMillis;
        this.windowMillis = windowMillis;
    }

    /**
     * Returns two schedules for each send of each member: the member crashes just before the send in one schedule, and
     * just after it in the other.
     */
    public List<Schedule> singles() {
        List<Schedule> schedules = new ArrayList<>();
        sends().forEach((who, count) -> {
            for (long k = 1; k <= count; k++) {
                boolean evident = k % 2 == 0;
                schedules.add(with(new Fault.CrashAtSend(who, k, true, evident)));
                schedules.add(with(new Fault.CrashAtSend(who, k, false, !evident)));
            }
        });
        return schedules;
    }

    /** Returns about {@code limit} schedules in which two members crash, sampled evenly from all pairs of sends. */
    public List<Schedule> pairs(int limit) {
        List<Fault.CrashAtSend> points = new ArrayList<>();
        sends().forEach((who, count) -> {
            for (long k = 1; k <= count; k++) {
                points.add(new Fault.CrashAtSend(who, k, k % 2 == 0, true));
            }
        });
        List<Schedule> all = new ArrayList<>();
        for (Fault.CrashAtSend first : points) {
            for (Fault.CrashAtSend second : points) {
                if (first.who().compareTo(second.who()) < 0) {
                    all.add(with(first, second));
                }
            }
        }
        List<Schedule> spread = new ArrayList<>();
        double step = Math.max(1, all.size() / (double) limit);
        for (double at = 0; at < all.size(); at += step) {
            spread.add(all.get((int) at));
        }
        return spread;
    }

    private Map<String, Long> sends() {
        ProtocolSim sim = new ProtocolSim(factory, base, Trace.none());
        sim.start();
        sim.until(fromMillis * VirtualClock.MILLI, () -> false);
        Map<String, Long> before = sim.sends();
        sim.until((fromMillis + windowMillis) * VirtualClock.MILLI, () -> false);
        Map<String, Long> after = sim.sends();
        after.replaceAll((who, count) -> count - before.getOrDefault(who, 0L));
        sim.result();
        return after;
    }

    private Schedule with(Fault... more) {
        List<Schedule.Timed> faults = new ArrayList<>(base.faults());
        for (Fault fault : more) {
            faults.add(Schedule.at(fromMillis, fault));
        }
        return base.faults(faults.toArray(new Schedule.Timed[0]));
    }
}
