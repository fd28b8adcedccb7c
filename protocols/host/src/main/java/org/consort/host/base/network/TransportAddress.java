package org.consort.host.base.network;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.Member;

/**
 * An address together with the name of its transport. In seeds and between members, it is written like
 * {@code main@127.0.0.1:7800}.
 *
 * @param transport name of the transport
 * @param address in that transport's form
 */
public record TransportAddress(String transport, String address) {

    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9._-]{1,200})@(.*)");

    /**
     * Parses an address. If the text does not begin with the name of a transport, the given default transport is
     * assumed.
     */
    public static TransportAddress parse(String text, String byDefault) {
        Matcher named = NAMED.matcher(text);
        return named.matches()
                ? new TransportAddress(named.group(1), named.group(2))
                : new TransportAddress(byDefault, text);
    }

    /** Returns a member's addresses on all of its transports. */
    public static List<TransportAddress> of(Member member) {
        return member.addresses().entrySet().stream()
                .map(each -> new TransportAddress(each.getKey(), each.getValue()))
                .toList();
    }

    /** Returns this address as text, without the name of its transport if that is the given transport. */
    public String seenFrom(String own) {
        return transport.equals(own) ? address : toString();
    }

    @Override
    public String toString() {
        return transport + "@" + address;
    }
}
