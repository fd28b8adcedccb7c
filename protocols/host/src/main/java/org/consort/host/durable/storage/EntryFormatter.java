package org.consort.host.durable.storage;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.consort.View;
import org.consort.host.base.wire.Entries;
import org.consort.spi.protocol.Block;

/** Formats log entries for an operator, each as one line that begins with the entry's index. */
public final class EntryFormatter {
    private final Map<Integer, String> targets =
            new HashMap<>(Map.of(Entries.MESSAGE_TARGET, "listeners", Entries.ONCE_TARGET, "listeners"));
    private final Map<Integer, String> senders = new HashMap<>();

    public void addModel(String name) {
        targets.put(Entries.hash(name), name);
    }

    public void addSenders(View view) {
        view.members().forEach(member -> senders.put(member.ordinal(), member.name()));
    }

    /**
     * Passes the formatted line and the payload of each entry of an atomic block to the consumer. The payload is only
     * borrowed for the call.
     */
    public void format(Block block, long firstIndex, BiConsumer<String, ByteBuffer> to) {
        ByteBuffer bytes = block.slab().bytes();
        String fault = Entries.fault(bytes, block.offset(), block.length(), block.entries());
        if (!fault.isEmpty()) {
            to.accept(firstIndex + " invalid block, which all members ignore: " + fault, ByteBuffer.allocate(0));
            return;
        }
        String from = " from=" + senders.getOrDefault(block.origin(), "unknown");
        for (int i = 0, at = block.offset(); i < block.entries(); i++) {
            int length = Entries.length(bytes, at);
            to.accept(
                    (firstIndex + i) + " " + kind(bytes, at) + from + " bytes=" + length,
                    bytes.slice(at + Entries.HEADER, length));
            at += Entries.HEADER + length;
        }
    }

    private String kind(ByteBuffer bytes, int at) {
        String to = " to=" + targets.getOrDefault(Entries.target(bytes, at), "unknown");
        return switch (Entries.kind(bytes, at)) {
            case Entries.MESSAGE -> "message" + to;
            case Entries.FRAGMENT -> "fragment" + to;
            case Entries.TALLY -> "tally";
            case Entries.STACK -> "stack";
            case Entries.BARRIER -> "barrier";
            case Entries.VERSIONS -> "versions";
            default -> "kind-" + Entries.kind(bytes, at);
        };
    }
}
