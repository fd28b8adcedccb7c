package org.consort.demo.examples;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.ByteBuffer;
import org.consort.Group;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.CommitRule;
import org.consort.control.Control;
import org.consort.control.Decision;

/** Upgrades all members from 1.0 to 20.0. Any member may propose a version, and most must accept it. */
public final class RollingUpgrade implements ChangeHandler {

    /** All versions so far, oldest first. */
    private volatile String installed = "1.0";

    public static void main(String[] arguments) throws IOException {
        Example.run(arguments, (group, member) -> new RollingUpgrade().upgrade(group));
    }

    private String upgrade(Group group) throws InterruptedException {
        Control control = group.get(Control.class);
        control.register("upgrade", this);
        for (int major = 2; major <= 20; major++) {
            Change change = Change.of("upgrade", major + ".0").decidedBy(CommitRule.majority());
            while (isNewer(major + ".0")) {
                control.submit(change).join(); // Rolled back if another member was faster.
                Thread.sleep(700); // Let the version run for a while.
            }
        }
        return installed;
    }

    private boolean isNewer(String version) {
        String running = installed.replaceFirst(".* ", "");
        return Version.parse(version).compareTo(Version.parse(running)) > 0;
    }

    @Override
    public ByteBuffer prepare(ChangeExecution execution) {
        String version = UTF_8.decode(execution.argument()).toString();
        if (!isNewer(version)) {
            throw new IllegalArgumentException(version + " is not newer than the running version");
        }
        return UTF_8.encode("can run " + version);
    }

    @Override
    public void commit(ChangeExecution execution, Decision decision) {
        String version = UTF_8.decode(execution.argument()).toString();
        installed = String.join(" ", installed, version);
        System.out.println("runs " + version);
    }

    @Override
    public ByteBuffer snapshot() {
        return UTF_8.encode(installed);
    }

    @Override
    public void restore(ByteBuffer state) {
        installed = state.hasRemaining() ? UTF_8.decode(state).toString() : "1.0";
    }
}
