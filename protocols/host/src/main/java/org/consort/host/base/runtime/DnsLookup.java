package org.consort.host.base.runtime;

import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.ServiceUnavailableException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Resolves a host name without caching: first in the hosts file, and then by querying name servers with the JDK's DNS
 * client. {@code InetAddress} is not used, because its cache can only be turned off for the whole JVM. The methods
 * block.
 *
 * @param servers a URL of the JNDI DNS provider
 * @param configuration the lines of {@code resolv.conf}, for the search list, which the JDK's DNS client ignores
 * @param hosts the lines of the hosts file
 */
record DnsLookup(String servers, List<String> configuration, List<String> hosts) {

    /** Uses the name servers of this machine, and the hosts file of this JVM. */
    static DnsLookup ofSystem() throws IOException {
        return new DnsLookup(
                "dns:", linesOf("/etc/resolv.conf"), linesOf(System.getProperty("jdk.net.hosts.file", "/etc/hosts")));
    }

    private static List<String> linesOf(String path) throws IOException {
        Path file = Path.of(path);
        return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
    }

    /**
     * Returns the host's entries in the hosts file, or else its IPv4 addresses, or else its IPv6 addresses. An IP
     * address literal is returned as it is.
     */
    List<String> addressesOf(String host) throws IOException {
        if (host.matches("\\d+(\\.\\d+){3}|\\[.+]")) {
            return List.of(host.replaceAll("[\\[\\]]", ""));
        }
        List<String> entries = hosts.stream()
                .map(line -> List.of(line.replaceFirst("#.*", "").strip().split("\\s+", -1)))
                .filter(words -> words.stream().skip(1).anyMatch(host::equalsIgnoreCase))
                .map(words -> words.get(0))
                .toList();
        return entries.isEmpty() ? askServers(host) : entries;
    }

    private List<String> askServers(String host) throws IOException {
        try {
            DirContext dns = new InitialDirContext(new Hashtable<>(Map.of(
                    Context.INITIAL_CONTEXT_FACTORY,
                    "com.sun.jndi.dns.DnsContextFactory",
                    Context.PROVIDER_URL,
                    servers,
                    "com.sun.jndi.dns.timeout.initial",
                    "500",
                    "com.sun.jndi.dns.timeout.retries",
                    "2")));
            try {
                return search(dns, host);
            } finally {
                dns.close();
            }
        } catch (NamingException e) {
            throw new IOException("no answer from the name server: " + e.getExplanation(), e);
        }
    }

    /** Like the C library, continues with the next name after SERVFAIL, and then does not call the host unknown. */
    private List<String> search(DirContext dns, String host) throws NamingException, UnknownHostException {
        ServiceUnavailableException failure = null;
        for (String name : namesToTry(host)) {
            try {
                List<String> found = query(dns, name);
                if (!found.isEmpty()) {
                    return found;
                }
            } catch (ServiceUnavailableException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
        throw new UnknownHostException(host);
    }

    /**
     * Returns the names to query for a host, with the search domains applied, in the order that resolv.conf(5)
     * specifies.
     */
    List<String> namesToTry(String host) {
        if (host.endsWith(".")) {
            return List.of(host);
        }
        List<String> domains = List.of();
        int dots = 1;
        for (String line : configuration) {
            List<String> words = List.of(line.strip().split("\\s+", -1));
            if (words.get(0).equals("search") || words.get(0).equals("domain")) {
                domains = words.subList(1, words.size());
            }
            for (String option : words.get(0).equals("options") ? words : List.<String>of()) {
                dots = option.matches("ndots:\\d{1,2}") ? Integer.parseInt(option.substring("ndots:".length())) : dots;
            }
        }
        List<String> names = new ArrayList<>();
        domains.stream().filter(domain -> !domain.equals(".")).forEach(domain -> names.add(host + "." + domain));
        names.add(host.chars().filter(c -> c == '.').count() >= dots ? 0 : names.size(), host);
        return names;
    }

    // JNDI is safe here: the name is not a URL, so only the DNS provider handles it, and that provider returns only
    // text.
    @SuppressWarnings("BanJNDI")
    private static List<String> query(DirContext dns, String name) throws NamingException {
        if (!name.matches("[\\w.-]+")) {
            return List.of();
        }
        try {
            for (String type : List.of("A", "AAAA")) {
                Attribute records = dns.getAttributes(name, new String[] {type}).get(type);
                if (records != null) {
                    return Collections.list(records.getAll()).stream()
                            .map(String::valueOf)
                            .toList();
                }
            }
            return List.of();
        } catch (NameNotFoundException e) {
            return List.of();
        }
    }
}
