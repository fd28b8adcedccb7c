package load;

import java.io.FileWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.locks.LockSupport;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.Key;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * Keeps inserting new rows, and logs each outcome in the file $LOAD/MEMBER.load. Each write requires that its row does not exist, so a write that is executed twice is rejected.
 */
public final class Load implements BundleActivator {

    private volatile boolean stopped;
    private Thread thread;

    @Override
    public void start(BundleContext context) {
        Group group = context.getService(context.getServiceReference(Group.class));
        thread = new Thread(() -> write(group.get(Database.class), group.self().name()), "load");
        thread.start();
    }

    private void write(Database database, String member) {
        try (FileWriter notes = new FileWriter(System.getenv("LOAD") + "/" + member + ".load", true)) {
            while (!stopped) {
                String key = "row-" + member + "-" + System.nanoTime();
                Outcome<Long> outcome = Outcome.of(database.putIfRevision("rows", Key.of(key), 0, new byte[] {'x'})).join();
                notes.append(key + " " + outcome.getClass().getSimpleName() + "\n").flush();
                LockSupport.parkNanos(10_000_000);
            }
            notes.append("load Stopped\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void stop(BundleContext context) throws InterruptedException {
        stopped = true;
        thread.join();
    }
}
