package org.consort.spring.boot;

import java.util.ArrayList;
import java.util.List;
import org.consort.Group;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.StringUtils;

/** Starts applications, and closes them together. */
final class Applications implements AutoCloseable {

    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    /** Starts an application with the given properties, which are separated by spaces. */
    ConfigurableApplicationContext start(String properties, Class<?>... beans) {
        return start(
                new SpringApplicationBuilder(beans).properties(StringUtils.tokenizeToStringArray(properties, " ")));
    }

    ConfigurableApplicationContext start(Group group, Class<?> bean) {
        return start(new SpringApplicationBuilder(bean)
                .initializers(context -> context.getBeanFactory().registerSingleton("group", group)));
    }

    private ConfigurableApplicationContext start(SpringApplicationBuilder builder) {
        var context = builder.sources(ConsortAutoConfiguration.class)
                .run("--spring.main.banner-mode=off", "--logging.level.root=warn");
        started.add(context);
        return context;
    }

    @Override
    public void close() {
        started.forEach(ConfigurableApplicationContext::close);
    }
}
