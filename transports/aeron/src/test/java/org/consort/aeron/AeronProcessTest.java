package org.consort.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.consort.spi.transport.Transport;
import org.consort.testkit.transport.ChildProcess;
import org.consort.testkit.transport.ProcessContract;
import org.consort.testkit.transport.TestMember;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class AeronProcessTest extends ProcessContract {

    @Override
    protected Transport open(Map<String, String> settings) {
        return Nodes.open(settings);
    }

    @Override
    protected Map<String, String> settingsOfOthers() {
        return Map.of("silence.ms", "1000");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void process_that_hangs_beyond_the_driver_timeout_restarts_its_driver_and_is_not_declared_dead() throws Exception {
        TestMember member = member(Map.of("silence.ms", "1000"));
        ChildProcess child = linkedProcess(member);
        child.hang();
        member.until("down child#1");
        child.resume();
        member.until("up child#1", 2);
        member.until("inUp child#1", 2);
        assertEquals(0, member.count("crashed"));
    }
}
