// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.client;

import io.jangada.cli.print.StandardError;
import io.jangada.server.config.Bootstrap;
import io.jangada.server.internal.discovery.DiscoveryException;
import io.jangada.server.internal.discovery.SrvRecords;
import io.jangada.toolclient.output.CommandFailure;
import io.jangada.toolclient.output.GoText;
import java.util.List;
import picocli.CommandLine.Option;

/** Finds the members by the SRV records of a domain. */
public final class Discovery {
    @Option(names = {"-d",
        "--discovery-srv"}, paramLabel = "DOMAIN", hidden = true, description = "Use this domain's SRV records instead of --endpoints.")
    private String domain = "";

    @Option(names = "--discovery-srv-name", paramLabel = "SUFFIX", hidden = true, description = "Suffix of the SRV record names.")
    private String suffix = "";

    @Option(names = "--insecure-discovery", arity = "0..1", fallbackValue = "true", defaultValue = "true", paramLabel = "BOOL", hidden = true, description = "Also accept SRV records of members without TLS (default: ${DEFAULT-VALUE}).")
    private boolean takesPlain = true;

    /** Takes the flags from {@code plain}. */
    void take(PlainArguments plain) {
        domain = plain.text("--discovery-srv", "-d", domain);
        suffix = plain.text("--discovery-srv-name", suffix);
        takesPlain = plain.bool("--insecure-discovery", takesPlain);
    }

    boolean isAsked() {
        return !domain.isEmpty();
    }

    /** The members from the SRV records; {@code otherwise} if no domain is given. */
    List<String> endpoints(List<String> otherwise) {
        if (!isAsked()) {
            return otherwise;
        }
        try {
            return new SrvRecords(new Bootstrap.Dns(domain, suffix)).clientUrls().stream()
                    .filter(this::isTaken).toList();
        } catch (DiscoveryException failed) {
            throw CommandFailure.error(String.valueOf(failed.getMessage()));
        }
    }

    private boolean isTaken(String url) {
        if (takesPlain || !url.startsWith("http://")) {
            return true;
        }
        StandardError.say("ignoring discovered insecure endpoint " + GoText.quoted(url));
        return false;
    }
}
