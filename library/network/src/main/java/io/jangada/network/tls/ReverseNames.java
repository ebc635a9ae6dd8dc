// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Hashtable;
import java.util.HexFormat;
import java.util.List;
import javax.naming.Context;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;

/**
 * Finds all names of an address, like Go's resolver: in the hosts file, otherwise in the DNS (net:
 * LookupAddr). The JDK only returns the first name. Pure functions over the file and the DNS; they
 * block.
 */
final class ReverseNames {
    private static final String ATTRIBUTE = "PTR";
    private static final Path HOSTS = Path.of("/etc/hosts");

    private ReverseNames() {}

    /**
     * The names of {@code address}, without a dot at the end; empty if it has none or the DNS does
     * not answer.
     */
    static List<String> of(InetAddress address) {
        List<String> known = in(HOSTS, address);
        if (!known.isEmpty()) {
            return known;
        }
        try {
            return inDns(query(address), "dns:");
        } catch (NamingException _) {
            return List.of();
        }
    }

    /** The names in {@code file}, each line of which has an address and its names. */
    static List<String> in(Path file, InetAddress address) {
        List<String> names = new ArrayList<>();
        try {
            for (String line : Files.readString(file, StandardCharsets.ISO_8859_1).split("\n",
                    -1)) {
                String[] words = line.replaceFirst("#.*", "").strip().split("\\s+", -1);
                if (address.equals(NetUtil.createInetAddressFromIpAddressString(words[0]))) {
                    names.addAll(Arrays.asList(words).subList(1, words.length));
                }
            }
        } catch (IOException _) {
            return List.of();
        }
        return List.copyOf(names);
    }

    /** The DNS name that has the names of {@code address}. */
    static String query(InetAddress address) {
        byte[] bytes = address.getAddress();
        boolean isVersion4 = bytes.length == Integer.BYTES;
        StringBuilder name = new StringBuilder();
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (isVersion4) {
                name.append(Byte.toUnsignedInt(bytes[i])).append('.');
            } else {
                HexFormat hex = HexFormat.of();
                name.append(hex.toLowHexDigit(bytes[i])).append('.')
                        .append(hex.toHighHexDigit(bytes[i])).append('.');
            }
        }
        return name.append(isVersion4 ? "in-addr.arpa" : "ip6.arpa").toString();
    }

    /* JNDI is safe here: the DNS provider only returns text, and never creates objects from it. */
    @SuppressWarnings({"BanJNDI", "JdkObsolete"}) // JNDI requires a Hashtable.
    private static List<String> inDns(String query, String server) throws NamingException {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, server);
        environment.put("com.sun.jndi.dns.timeout.retries", "2");
        InitialDirContext context = new InitialDirContext(environment);
        try {
            Attribute records = context.getAttributes(query, new String[]{ATTRIBUTE})
                    .get(ATTRIBUTE);
            List<String> names = new ArrayList<>();
            if (records != null) {
                NamingEnumeration<?> all = records.getAll();
                while (all.hasMore()) {
                    names.add(String.valueOf(all.next()).replaceFirst("\\.$", ""));
                }
            }
            return names;
        } finally {
            context.close();
        }
    }
}
