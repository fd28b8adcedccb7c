package probe;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ManagedService;
import org.osgi.service.cm.ManagedServiceFactory;
import org.osgi.service.event.Event;
import org.osgi.service.event.EventAdmin;
import org.osgi.service.event.EventHandler;

/** An application that writes what it receives to the file $PROBE. Its shell commands use Config Admin and Event Admin. */
public final class Probe implements BundleActivator, ManagedServiceFactory {

    private BundleContext context;

    @Override
    public void start(BundleContext bundles) {
        context = bundles;
        note("start", "");
        context.registerService(ManagedService.class, values -> note("shop", text(values)), one("service.pid", "com.example.shop"));
        context.registerService(ManagedServiceFactory.class, this, one("service.pid", "com.example.pool"));
        context.registerService(EventHandler.class,
                event -> note("event", event.getProperty("n") + " " + event.getProperty("consort.member")), one("event.topics", "com/example/*"));
        context.registerService(Object.class, this, new Hashtable<>(
                Map.of("osgi.command.scope", "probe", "osgi.command.function", new String[] {"put", "pool", "unpool", "post"})));
    }

    public void put(String key, String value) throws IOException {
        Configuration shop = service(ConfigurationAdmin.class).getConfiguration("com.example.shop", "?");
        Dictionary<String, Object> values = shop.getProperties();
        values.put(key, value);
        shop.update(values);
    }

    public void pool() throws IOException {
        service(ConfigurationAdmin.class).getFactoryConfiguration("com.example.pool", "eu", "?").update(new Hashtable<>(
                Map.of("a", 1L, "b", new int[] {1, 2}, "c", List.of(0.5, 1.5), "d", 'x', "e", new String[] {"a,b", "\u00fc"}, "f", true)));
    }

    public void unpool() throws IOException {
        service(ConfigurationAdmin.class).getFactoryConfiguration("com.example.pool", "eu", "?").delete();
    }

    public void post(int count) {
        for (int n = 0; n < count; n++) {
            service(EventAdmin.class).postEvent(new Event("com/example/order", Map.of("n", n)));
        }
    }

    @Override
    public String getName() {
        return "pools";
    }

    @Override
    public void updated(String pid, Dictionary<String, ?> values) {
        note("pool", Collections.list(values.keys()).stream().filter(key -> key.length() == 1).sorted()
                .map(key -> values.get(key) instanceof List ? "List" : values.get(key).getClass().getSimpleName())
                .collect(Collectors.joining(" ")) + "\t" + text(values));
    }

    @Override
    public void deleted(String pid) {
        note("pool", "deleted");
    }

    @Override
    public void stop(BundleContext bundles) {}

    private <T> T service(Class<T> type) {
        return context.getService(context.getServiceReference(type));
    }

    private static Dictionary<String, Object> one(String key, String value) {
        return new Hashtable<>(Map.of(key, value));
    }

    private static String text(Dictionary<String, ?> values) {
        return values == null ? "" : Collections.list(values.keys()).stream().sorted()
                .map(key -> key + "=" + Arrays.deepToString(new Object[] {values.get(key)}).replaceAll("^.|.$", ""))
                .collect(Collectors.joining("\t"));
    }

    private static synchronized void note(String kind, String text) {
        try {
            Files.writeString(Path.of(System.getenv("PROBE")), kind + " " + System.currentTimeMillis() + " " + text + "\n",
                    StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
