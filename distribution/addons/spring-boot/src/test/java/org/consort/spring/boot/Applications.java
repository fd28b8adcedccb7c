package org.consort.spring.boot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Group;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;

/** Starts applications, and closes them together. */
final class Applications implements AutoCloseable {

    static final String TOKEN = "0123456789abcdef0123456789abcdef";

    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    /** Writes a file with an operator's {@link #TOKEN} and a reader's token, and returns the property that names it. */
    static String credentials(Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("tokens"), "ann = " + TOKEN + "\nbob:read = bob" + TOKEN);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return "consort.actuator.credentials=" + file;
    }

    /** Starts an application on another thread, where it can't see that a test has started it. */
    ConfigurableApplicationContext startOutsideTest(String properties, String... arguments) {
        return CompletableFuture.supplyAsync(
                        () -> start(
                                new SpringApplicationBuilder()
                                        .properties(StringUtils.tokenizeToStringArray(properties, " ")),
                                arguments),
                        task -> new Thread(task).start())
                .join();
    }

    /** Starts an application with the given properties, which are separated by spaces. */
    ConfigurableApplicationContext start(String properties, Class<?>... beans) {
        return start(
                new SpringApplicationBuilder(beans).properties(StringUtils.tokenizeToStringArray(properties, " ")));
    }

    ConfigurableApplicationContext start(Group group, Class<?> bean, String... properties) {
        return start(new SpringApplicationBuilder(bean)
                .properties(properties)
                .initializers(context -> context.getBeanFactory().registerSingleton("group", group)));
    }

    private ConfigurableApplicationContext start(SpringApplicationBuilder builder, String... arguments) {
        var context = builder.sources(ConsortAutoConfiguration.class)
                .run(Stream.concat(
                                Stream.of(arguments),
                                Stream.of("--spring.main.banner-mode=off", "--logging.level.root=warn"))
                        .toArray(String[]::new));
        started.add(context);
        return context;
    }

    @Override
    public void close() {
        started.forEach(ConfigurableApplicationContext::close);
    }
}
