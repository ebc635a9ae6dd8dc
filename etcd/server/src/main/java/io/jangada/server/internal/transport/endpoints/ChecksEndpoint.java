// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.endpoints;

import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.transport.exchange.HttpEndpoint;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A health probe with several checks, such as {@code /readyz}. It answers {@code ok}, or 503 with one line for each check. With
 * {@code verbose}, the lines also come with {@code ok}; {@code exclude=CHECK} leaves a check out (etcd: CheckRegistry).
 *
 * @param name of the probe, and of its path
 * @param member empty while the member starts
 * @param checks in the order in which they run and answer
 */
public record ChecksEndpoint(String name, Supplier<Optional<LocalMember>> member,
        List<MemberCheck> checks,
        Results results)
        implements
            HttpEndpoint {

    private static final Logger LOGGER = LoggerFactory.getLogger(ChecksEndpoint.class);

    /** Gets the result of each check, on a Netty loop. */
    @FunctionalInterface
    public interface Results {
        void checked(String probe, String check, boolean passed);
    }

    public ChecksEndpoint {
        checks = List.copyOf(checks);
    }

    /** The endpoints by path: this one, and one below it for each check. */
    public Map<String, HttpEndpoint> paths() {
        Map<String, HttpEndpoint> endpoints = new TreeMap<>();
        endpoints.put("/" + name, this);
        for (MemberCheck check : checks) {
            endpoints.put("/" + name + "/" + check.label(),
                    new ChecksEndpoint(name, member, List.of(check), results));
        }
        return endpoints;
    }

    @Override
    public void handle(HttpExchange exchange) {
        if (!exchange.isGet()) {
            return;
        }
        LocalMember present = member.get().orElse(null);
        if (present == null) {
            exchange.send(HttpResponseStatus.SERVICE_UNAVAILABLE, HttpExchange.TEXT, "starting\n");
            return;
        }
        ask(exchange, present, asked(exchange), new ArrayList<>());
    }

    /* A path for a single check ignores exclude: otherwise, no check would be left. */
    private List<MemberCheck> asked(HttpExchange exchange) {
        List<String> excluded = exchange.parameter("exclude");
        boolean isSingle = exchange.path().endsWith("/" + checks.getFirst().label());
        if (excluded.isEmpty() || isSingle) {
            return checks;
        }
        for (String label : excluded) {
            if (checks.stream().noneMatch(check -> check.label().equals(label))) {
                LOGGER.warn(
                        "a /livez or /readyz request asked to exclude a health check that does not exist; the name"
                                + " is ignored check={}",
                        label);
            }
        }
        return checks.stream().filter(check -> !excluded.contains(check.label())).toList();
    }

    /** Runs the checks one after the other; {@code lines} has the results so far. */
    private void ask(HttpExchange exchange, LocalMember present, List<MemberCheck> asked,
            List<String> lines) {
        if (lines.size() == asked.size()) {
            answer(exchange, lines);
            return;
        }
        MemberCheck check = asked.get(lines.size());
        check.ask(present, asked, problem -> exchange.inLoop(() -> {
            results.checked(name, check.label(), problem.isEmpty());
            lines.add(problem.isEmpty()
                    ? "[+]" + check.label() + " ok\n"
                    : "[-]" + check.label() + " failed: " + problem + "\n");
            ask(exchange, present, asked, lines);
        }));
    }

    private static void answer(HttpExchange exchange, List<String> lines) {
        boolean isWell = lines.stream().allMatch(line -> line.startsWith("[+]"));
        String all = String.join("", lines);
        if (!isWell) {
            exchange.send(HttpResponseStatus.SERVICE_UNAVAILABLE, HttpExchange.TEXT, all);
        } else {
            boolean isVerbose = !exchange.parameter("verbose").isEmpty();
            exchange.send(HttpResponseStatus.OK, HttpExchange.TEXT,
                    (isVerbose ? all : "") + "ok\n");
        }
    }
}
