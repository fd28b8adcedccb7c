package com.example.counter.commands;

import com.example.counter.Counter;
import java.util.List;
import java.util.Map;
import org.consort.commands.ApiRequest;
import org.consort.commands.ApiResponse;
import org.consort.commands.Command;
import org.consort.commands.Extension;
import org.consort.commands.Outcomes;
import org.consort.commands.Route;
import org.consort.spi.access.Role;
import org.osgi.service.component.annotations.Component;

/** Makes the counter available to HTTP clients, the shell and the command line. */
@Component
public final class CounterExtension implements Extension {

    private static final String PATH = "/v1/groups/{group}/counter";

    @Override
    public String name() {
        return "counter";
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.of("GET", PATH, CounterExtension::show).role(Role.READ),
                Route.of("POST", PATH, CounterExtension::add).fields("amount").role(Role.WRITE));
    }

    @Override
    public List<Command> commands() {
        return List.of(
                new Command("counter show", "Show the number at this node", "GET ~/counter").prints("number"),
                new Command("counter add N", "Add to the number", "POST ~/counter")
                        .sends("{'amount': 'N'}")
                        .prints("number"));
    }

    private static ApiResponse show(ApiRequest request) {
        return ApiResponse.of(Map.of("number", request.model(Counter.class).here()));
    }

    private static ApiResponse add(ApiRequest request) throws InterruptedException {
        long amount = request.fields().number("amount");
        Counter counter = request.model(Counter.class);
        long number = Outcomes.done(request, () -> counter.add(amount)).value();
        return ApiResponse.of(Map.of("number", number));
    }
}
