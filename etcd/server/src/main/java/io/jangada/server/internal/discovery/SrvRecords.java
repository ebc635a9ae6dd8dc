// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.discovery;

import io.jangada.network.HostPort;
import io.jangada.server.config.Bootstrap;
import io.jangada.server.config.SamePlaces;
import io.jangada.server.config.ServerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SRV records with the members of a new cluster. {@code _etcd-server-ssl._tcp.DOMAIN} lists members with {@code https}, and
 * {@code _etcd-server._tcp.DOMAIN} those with {@code http}. A suffix, if there is one, follows after the service's name (etcd:
 * client/pkg/srv). Uses the JDK's resolver.
 */
public final class SrvRecords {
    private static final Logger LOGGER = LoggerFactory.getLogger(SrvRecords.class);
    private static final String ATTRIBUTE = "SRV";
    private static final int FIELDS = 4;

    private final Bootstrap.Dns dns;
    private final String server;
    private final SearchList search;

    /** The records that the system's resolver finds. */
    public SrvRecords(Bootstrap.Dns dns) {
        this(dns, "dns:", SearchList.ofSystem());
    }

    /** The records on the DNS server {@code server}, in the form {@code dns://host:port}. */
    SrvRecords(Bootstrap.Dns dns, String server, SearchList search) {
        this.dns = dns;
        this.server = server;
        this.search = search;
    }

    /**
     * The members, in the form of {@code --initial-cluster}. The records have no names. The member whose address is in {@code own} gets
     * {@code name}; the others get numbers until they publish their own names.
     *
     * @param own the member's advertised peer URLs
     * @throws DiscoveryException if there is no record, or none for this member
     */
    public String initialCluster(String name, List<ServerUrl> own) throws DiscoveryException {
        return named(urls("etcd-server", SrvRecords::isKnown), name, own);
    }

    /**
     * The client URLs of the members, from {@code _etcd-client-ssl._tcp.DOMAIN} and {@code _etcd-client._tcp.DOMAIN}.
     *
     * @throws DiscoveryException if there is no record
     */
    public List<String> clientUrls() throws DiscoveryException {
        return urls("etcd-client", _ -> true);
    }

    private List<String> urls(String service, Predicate<HostPort> isTaken)
            throws DiscoveryException {
        List<String> urls = new ArrayList<>();
        String tls = service(service + "-ssl");
        String plain = service(service);
        try {
            records(tls).stream().filter(isTaken)
                    .forEach(target -> urls.add(ServerUrl.text(target, true)));
            records(plain).stream().filter(isTaken)
                    .forEach(target -> urls.add(ServerUrl.text(target, false)));
        } catch (NamingException failed) {
            throw new DiscoveryException("discovery: error querying DNS SRV records of "
                    + dns.domain() + ": " + failed.getMessage(), failed);
        }
        if (urls.isEmpty()) {
            throw new DiscoveryException(
                    "discovery: found no SRV records with a resolvable host name at " + tls + " or "
                            + plain + ": check --discovery-srv and the DNS records");
        }
        return urls;
    }

    private String service(String service) {
        return "_" + service + (dns.suffix().isEmpty() ? "" : "-" + dns.suffix()) + "._tcp."
                + dns.domain();
    }

    /** Whether the target of a record has an address. If not, the record may be an old one of a former member (etcd: GetCluster). */
    private static boolean isKnown(HostPort target) {
        boolean isKnown = SamePlaces.isKnown(target);
        if (!isKnown) {
            LOGGER.warn("SRV record ignored: its target does not resolve to an address target={}",
                    target);
        }
        return isKnown;
    }

    private List<HostPort> records(String service) throws NamingException, DiscoveryException {
        NamingException failure = null;
        for (String name : search.names(service)) {
            try {
                List<HostPort> found = query(name);
                if (!found.isEmpty()) {
                    return found;
                }
            } catch (NamingException failed) {
                failure = failed;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return List.of();
    }

    /* The DNS provider returns only texts, so no objects are deserialized. */
    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // JNDI takes a Hashtable.
    private List<HostPort> query(String name) throws NamingException, DiscoveryException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, server);
        InitialDirContext context = new InitialDirContext(environment);
        try {
            Attribute records = context.getAttributes(name, new String[]{ATTRIBUTE})
                    .get(ATTRIBUTE);
            List<HostPort> targets = new ArrayList<>();
            if (records != null) {
                NamingEnumeration<?> all = records.getAll();
                while (all.hasMore()) {
                    targets.add(target(String.valueOf(all.next()), name));
                }
            }
            return List.copyOf(targets);
        } catch (NameNotFoundException _) {
            return List.of();
        } finally {
            context.close();
        }
    }

    /* A record has a priority, a weight, a port, and a host that ends with a dot. */
    private static HostPort target(String record, String query) throws DiscoveryException {
        String[] fields = record.split(" ", -1);
        if (fields.length == FIELDS && fields[3].length() > 1) {
            return new HostPort(
                    fields[3].endsWith(".")
                            ? fields[3].substring(0, fields[3].length() - 1)
                            : fields[3],
                    Integer.parseInt(fields[2]));
        }
        throw new DiscoveryException("discovery: " + query + " has a malformed record: " + record
                + "; correct this SRV record in the DNS");
    }

    private static String named(List<String> urls, String name, List<ServerUrl> own)
            throws DiscoveryException {
        Set<String> texts = own.stream().map(ServerUrl::text).collect(Collectors.toSet());
        List<String> all = new ArrayList<>();
        int unnamed = 0;
        boolean isFound = false;
        for (String url : urls) {
            boolean isOwn = texts.contains(url) || leadsTo(url, own);
            all.add((isOwn ? name : Integer.toString(unnamed++)) + "=" + url);
            isFound |= isOwn;
        }
        if (!isFound) {
            throw new DiscoveryException("discovery: cannot find local etcd member \"" + name
                    + "\" in SRV records: the records list " + String.join(",", urls)
                    + ", but --initial-advertise-peer-urls is "
                    + String.join(",", texts));
        }
        return String.join(",", all);
    }

    private static boolean leadsTo(String url, List<ServerUrl> own) {
        int port = url.lastIndexOf(':');
        HostPort target = new HostPort(url.substring(url.indexOf("://") + 3, port),
                Integer.parseInt(url.substring(port + 1)));
        return own.stream().anyMatch(
                one -> SamePlaces.lead(List.of(one.address()), List.of(target), Duration.ZERO));
    }
}
