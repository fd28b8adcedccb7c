package org.consort.benchmarks.features;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Lists all sections, in the order of the table. */
final class Catalog {

    private final FeaturePlan plan;
    private final List<Section> sections = new ArrayList<>();

    private Catalog(FeaturePlan plan) {
        this.plan = plan;
    }

    static List<Section> of(FeaturePlan plan) {
        Catalog catalog = new Catalog(plan);
        catalog.addOrderedMessages();
        catalog.add(MessageRows::direct);
        catalog.add(MemoryRows::addTo);
        catalog.add(DatabaseReadRows::addTo);
        catalog.add(DatabaseWriteRows::addTo);
        catalog.add(ControlRows::addTo);
        catalog.add(EquilibriumRows::addTo);
        catalog.add(ServiceRows::addTo);
        catalog.add(CollectiveRows::addTo);
        catalog.add(MapReadRows::addTo);
        catalog.add(MapWriteRows::addTo);
        catalog.add(MapHeapRows::addTo);
        catalog.add(CoordinationRows::addTo);
        catalog.add(QueueRows::addTo);
        catalog.add(TopicRows::addTo);
        catalog.add(VertxRows::addTo);
        catalog.add(Catalog::addServers);
        catalog.add(ProcessRows::addTo);
        return List.copyOf(catalog.sections);
    }

    private void addOrderedMessages() {
        add(rows -> MessageRows.besideSequencer("ordered", rows));
        add(rows -> MessageRows.besideRaft("ordered.uniform", rows));
        add(rows -> MessageRows.besideRaft("ordered.quorum", rows), "protocol=quorum");
        add(rows -> MessageRows.besideRaft("ordered.durable", rows), "protocol=quorum", "quorum.storage=durable");
        add(rows -> MessageRows.besideSequencer("ordered.encrypted", rows), "security=encrypted");
        add(rows -> MessageRows.besideSequencer("ordered.aeron", rows), "transport=aeron");
        // On loopback, Aeron would use larger datagrams than it does between machines.
        add(rows -> MessageRows.besideSequencer("ordered.aeron-1408", rows), "transport=aeron", "aeron.mtu.bytes=1408");
        add(rows -> MessageRows.besideSequencer("ordered.five", rows), "members=5");
    }

    /** These rows share one section, because the servers take long to start. */
    private static void addServers(RowList rows) {
        GrpcRows grpc = new GrpcRows(rows);
        grpc.addSmall();
        HttpRows.addTo(rows);
        CommandRows.addTo(rows);
        grpc.addLarge();
    }

    /** Adds a section. Its stack is that of the run, except for the given options. */
    private void add(Consumer<RowList> definition, String... options) {
        RowList rows = new RowList(plan.sizes(), plan.stack().with(options));
        definition.accept(rows);
        sections.add(rows.toSection());
    }
}
