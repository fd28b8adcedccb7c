package org.consort;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;

/** The example of docs/guide/from-jgroups.md, which must compile. */
final class ChatExample {
    void run() throws IOException {
        Node node = Node.start(NodeSettings.named("a").with("tcp", "port", "7800"));
        Group group = node.join(GroupSettings.named("chat").seeds("127.0.0.1:7800", "127.0.0.1:7801"));
        group.listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                System.out.println(message.sender().name() + ": " + UTF_8.decode(message.payload()));
            }

            @Override
            public void onView(View view) {
                System.out.println(view.number() + ": " + view.members());
            }
        });
        group.submit(UTF_8.encode("hello")).join();
        System.in.read(); // Consort's threads keep no JVM alive
    }
}
