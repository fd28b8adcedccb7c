package org.consort.host.base.network;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.Member;

/**
 * An address on a transport, as seeds and members write it: {@code main@127.0.0.1:7800}.
 *
 * @param transport name of the transport
 * @param address in that transport's form
 */
public record TransportAddress(String transport, String address) {

    private static final Pattern NAMED = Pattern.compile("([A-Za-z0-9._-]{1,200})@(.*)");

    /** Reads an address. One that does not begin with the name of a transport is an address on the default one. */
    public static TransportAddress parse(String text, String byDefault) {
        Matcher named = NAMED.matcher(text);
        return named.matches()
                ? new TransportAddress(named.group(1), named.group(2))
                : new TransportAddress(byDefault, text);
    }

    /** The addresses of a member. */
    public static List<TransportAddress> of(Member member) {
        return member.addresses().entrySet().stream()
                .map(each -> new TransportAddress(each.getKey(), each.getValue()))
                .toList();
    }

    /** As text; the transport's name is left out if it is this one. */
    public String seenFrom(String own) {
        return transport.equals(own) ? address : toString();
    }

    @Override
    public String toString() {
        return transport + "@" + address;
    }
}
