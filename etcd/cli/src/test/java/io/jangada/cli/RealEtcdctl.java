// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;

/**
 * Runs etcd's own client, and checks its exit code. Immutable.
 *
 * @param endpoints separated by commas
 * @param user {@code name:password}, or empty for a client that does not log in
 */
record RealEtcdctl(String endpoints, String user) {

    /** A client that does not log in. */
    static RealEtcdctl at(String endpoints) {
        return new RealEtcdctl(endpoints, "");
    }

    RealEtcdctl as(String other) {
        return new RealEtcdctl(endpoints, other);
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String... arguments) {
        return runWithInput("", arguments);
    }

    String runWithInput(String input, String... arguments) {
        Program.Result result = attempt(input, arguments);
        assertThat(result.exitCode()).as("%s: %s: %s", user, String.join(" ", arguments),
                result.output()).isZero();
        return result.output();
    }

    /** Runs a command that must fail, and say {@code why}. */
    void assertRefused(String why, String... arguments) {
        Program.Result result = attempt("", arguments);
        assertThat(result.output()).as("%s: %s", user, String.join(" ", arguments)).contains(why);
        assertThat(result.exitCode()).isNotZero();
    }

    boolean succeeds(String... arguments) {
        return attempt("", arguments).exitCode() == 0;
    }

    private Program.Result attempt(String input, String... arguments) {
        Stream<String> login = user.isEmpty() ? Stream.empty() : Stream.of("--user", user);
        return Program.etcdctlWithInput(endpoints, input,
                Stream.concat(Stream.of(arguments), login).toArray(String[]::new));
    }
}
