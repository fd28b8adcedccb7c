import java.io.*;
import java.nio.file.Path;
import java.util.*;
import org.consort.*;
import org.consort.service.*;

public class Shop {
    public record Order(String item, int quantity) {}

    /** What callers see. */
    public interface Inventory {
        boolean reserve(Order order);

        @ReadOnly
        Map<String, Integer> reserved();
    }

    /** A plain object. It only has to be deterministic, and to save and load its state. */
    static class Warehouse implements Inventory, Replicated {
        private final Map<String, Integer> reserved = new TreeMap<>();

        public boolean reserve(Order order) {
            if (order.quantity() > 10) {
                return false;
            }
            reserved.merge(order.item(), order.quantity(), Integer::sum);
            return true;
        }

        public Map<String, Integer> reserved() {
            return reserved;
        }

        public void save(OutputStream stream) throws IOException {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(reserved.size());
            for (var entry : reserved.entrySet()) {
                out.writeUTF(entry.getKey());
                out.writeInt(entry.getValue());
            }
        }

        public void load(InputStream stream) throws IOException {
            DataInputStream in = new DataInputStream(stream);
            reserved.clear();
            for (int left = in.readInt(); left > 0; left--) {
                reserved.put(in.readUTF(), in.readInt());
            }
        }
    }

    public static void main(String[] args) {
        NodeSettings settings = NodeSettings.named("node-" + args[0]).with("tcp", "port", args[0]);
        try (Node node = Node.start(settings.data(Path.of("data")))) {
            Group group = node.join(GroupSettings.named("shop")
                    .protocol("quorum")
                    .with("quorum.storage", "durable")
                    .seeds("127.0.0.1:7800", "127.0.0.1:7801", "127.0.0.1:7802"));
            Services services = group.get(Services.class);
            services.replicateWith(Inventory.class, "inventory", Warehouse::new).active();
            services.ready("inventory").join();

            Inventory inventory = services.proxy(Inventory.class, "inventory");
            for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
                Order order = new Order(input.next(), input.nextInt());
                System.out.println((inventory.reserve(order) ? "accepted " : "refused ") + inventory.reserved());
            }
        }
    }
}
