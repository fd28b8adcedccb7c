package org.consort.benchmarks.features;

import org.consort.collectives.Communicator;
import org.consort.memory.Region;

/**
 * Heat conduction in a rod that has as many cells as the trial's size. In each step, every member replaces the cells of
 * its part by the mean of their neighbours, and then learns the other parts. One thread computes for all members.
 */
final class Stencil {

    private Stencil() {}

    /** The region holds two rods. Each step reads one of them, and writes the other. */
    static Operation inSharedMemory(Trial trial) throws Exception {
        Members<Integer> parts = Members.numbers(trial.testbed().stack().members());
        int cells = trial.size() / parts.size();
        int rodBytes = (parts.size() * cells + 2) * Double.BYTES;
        SharedRegion shared = SharedRegion.create(trial, 2 * rodBytes);
        for (long at = 0; at < 2L * rodBytes; at += Double.BYTES) {
            shared.of(0).setDouble(at, (double) at);
            if (at % SharedRegion.FILL_BYTES == 0) {
                shared.sessions().get(0).release().join();
            }
        }
        shared.sessions().get(0).release().join();
        String barrier = trial.newName();
        return (caller, round) -> parts.awaitAll(part -> {
            long first = (1 + (long) part * cells) * Double.BYTES;
            long from = (long) (round % 2) * rodBytes;
            step(shared.of(part), first + from, first + rodBytes - from, cells);
            return shared.sessions().get(part).awaitBarrier(barrier, parts.size());
        });
    }

    private static void step(Region region, long from, long to, int cells) {
        for (long at = 0; at < (long) cells * Double.BYTES; at += Double.BYTES) {
            region.setDouble(
                    to + at,
                    (region.getDouble(from + at - Double.BYTES) + region.getDouble(from + at + Double.BYTES)) / 2);
        }
    }

    /** Each member has its own copy of the rod. */
    static Operation inArrays(Trial trial) throws Exception {
        Members<Communicator> world = CollectiveRows.world(trial);
        int cells = trial.size() / world.size();
        double[][] rods = new double[world.size()][world.size() * cells + 2];
        double[][] parts = new double[world.size()][cells];
        return (caller, round) -> world.awaitAll(member -> {
            double[] rod = rods[member.rank()];
            double[] part = parts[member.rank()];
            for (int cell = 0, first = member.rank() * cells; cell < cells; cell++) {
                part[cell] = (rod[first + cell] + rod[first + cell + 2]) / 2;
            }
            return member.allGather(part).thenAccept(all -> {
                for (int rank = 0; rank < all.size(); rank++) {
                    System.arraycopy(all.get(rank), 0, rod, 1 + rank * cells, cells);
                }
            });
        });
    }
}
