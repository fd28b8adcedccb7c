package com.example.tickets.office;

import com.example.tickets.Tickets;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * The shell command {@code ticket:next NAME}. It calls the service through a proxy, and does not know which member answers.
 */
@Component(
        service = TicketCommand.class,
        property = {"osgi.command.scope=ticket", "osgi.command.function=next"})
public final class TicketCommand {

    private final Tickets tickets;

    /** Called by the container when a member of the group replicates the service. */
    @Activate
    public TicketCommand(@Reference(target = "(&(service.imported=true)(consort.group=main))") Tickets tickets) {
        this.tickets = tickets;
    }

    /** Returns a message with the person's name and ticket number. */
    public String next(String who) {
        return who + " has number " + tickets.next(who);
    }
}
