package org.consort.config;

import java.util.HashMap;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.consort.Registration;
import org.osgi.framework.BundleContext;
import org.osgi.service.event.Event;
import org.osgi.service.event.EventAdmin;
import org.osgi.service.event.EventConstants;
import org.osgi.service.event.EventHandler;

/** The only class that uses Event Admin's package. It must not be loaded before that service exists. */
final class EventAdminBridge {

    private EventAdminBridge() {}

    static Registration subscribe(
            BundleContext context, List<String> topics, BiConsumer<String, Map<String, Object>> receiver) {
        EventHandler handler = event -> {
            Map<String, Object> properties = new HashMap<>();
            for (String key : event.getPropertyNames()) {
                properties.put(key, event.getProperty(key));
            }
            properties.remove(EventConstants.EVENT_TOPIC);
            receiver.accept(event.getTopic(), properties);
        };
        Hashtable<String, Object> filter = new Hashtable<>();
        filter.put(EventConstants.EVENT_TOPIC, topics.toArray(new String[0]));
        return context.registerService(EventHandler.class, handler, filter)::unregister;
    }

    static void post(Object admin, String topic, Map<String, Object> properties) {
        ((EventAdmin) admin).postEvent(new Event(topic, properties));
    }
}
