package com.example.tickets.office;

import com.example.tickets.Tickets;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.consort.service.Replicated;
import org.osgi.service.component.annotations.Component;

/**
 * The service object. Its component properties make the group replicate it: the oldest member that has the service answers the calls, and if that member fails, another member takes over with the same state.
 */
@Component(
        property = {
            "service.exported.interfaces=com.example.tickets.Tickets",
            "service.exported.configs=consort.hot-standby",
            "consort.group=main"
        })
public final class TicketOffice implements Tickets, Replicated {

    private final Map<String, Integer> numbers = new LinkedHashMap<>();

    /** Called by the container. */
    public TicketOffice() {}

    @Override
    public int next(String who) {
        return numbers.computeIfAbsent(who, name -> numbers.size() + 1);
    }

    @Override
    public void save(OutputStream out) throws IOException {
        DataOutputStream to = new DataOutputStream(out);
        to.writeInt(numbers.size());
        for (String who : numbers.keySet()) {
            to.writeUTF(who);
        }
        to.flush();
    }

    @Override
    public void load(InputStream in) throws IOException {
        DataInputStream from = new DataInputStream(in);
        numbers.clear();
        for (int left = from.readInt(); left > 0; left--) {
            next(from.readUTF());
        }
    }
}
