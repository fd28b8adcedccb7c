// The connections of a joiner are reset while it restores 20 MB. Later, its sponsor dies.
// The transfer resumes after the reset. After the crash, another member sends the state.

class SponsorDies {
    public static void main(String[] a) throws Exception {
        Kit.sh("hosts 4");
        Kit.Remote first = Kit.Remote.host(1, 1), second = Kit.Remote.host(2, 1), third = Kit.Remote.host(3, 1);
        third.in(3, 30);
        first.ask("create");
        first.ask("fill 200 100000", 60);
        first.ask("put last row");
        Kit.sh("rate 1 20000");
        Kit.Remote joiner = Kit.Remote.host(4, 1);
        awaitBytes(joiner, 3_000_000);
        Kit.sh("on 1 ss -tK dst 10.99.0.4; on 4 ss -tK dst 10.99.0.1");
        long received = awaitBytes(joiner, 9_000_000);
        long again = Long.parseLong(first.ask("stat transfer.sent.bytes")) - received;
        String transfers = first.ask("stat transfers.sent"), before = joiner.ask("state");
        first.kill();
        boolean in = joiner.in(3, 60);
        String row = joiner.ask("local last");
        Kit.end(transfers.equals("3") && again < 2_000_000 && before.contains("restoring") && in && row.equals("row"),
                "transfers: " + transfers + ", " + again + " bytes ahead or lost; " + before + "; then " + joiner.ask("state") + ", last " + row);
    }

    static long awaitBytes(Kit.Remote joiner, long bytes) throws Exception {
        long received = 0;
        for (int i = 0; i < 600 && received < bytes; i++) {
            Thread.sleep(50);
            received = Long.parseLong(joiner.ask("stat transfer.received.bytes").replace("none", "0"));
        }
        return received;
    }
}
