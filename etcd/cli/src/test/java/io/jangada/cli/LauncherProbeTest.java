// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which calls get the probe's class data, and its fewer jars. TLS needs the others for certificates with name constraints. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class LauncherProbeTest {
    private final Launcher launcher;

    LauncherProbeTest(@TempDir Path folder) throws IOException {
        launcher = new Launcher(folder);
        launcher.write("lib/bcpkix-1.jar", "");
        launcher.options("jangada", "train-probe");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl endpoint health", "jangada get k", "etcdctl --hex put k v",
        "etcdctl --endpoints http://a:1 --command-timeout=1s endpoint -w json health"})
    void callWithoutTlsIsAProbe(String call) {
        launcher.with("THEN", "exit 75"); // The first attempt of "endpoint health" stays undecided.
        assertThat(command(call)).contains("probe-25.aot").doesNotContain("bcpkix");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl defrag --data-dir get", "etcdctl --user get defrag",
        "etcdctl endpoint status", "etcdctl lock get", "etcdctl --cacert=ca.pem get k",
        "etcdctl get k --cert c --key k", "etcdctl get k --endpoints=https://a:1",
        "etcdctl --endpoints unixs://a get k", "etcdctl --insecure-transport=false get k",
        "etcdctl endpoint health --cluster",
        "etcdctl -d example.com get k", "etcdctl get k --discovery-srv=example.com"})
    void otherCallHasAllJars(String call) {
        assertThat(command(call)).contains("bcpkix").doesNotContain("probe-25.aot");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ETCDCTL_ENDPOINTS", "JANGADA_ENDPOINTS", "ETCDCTL_CACERT",
        "JANGADA_CERT", "ETCDCTL_INSECURE_TRANSPORT", "ETCDCTL_DISCOVERY_SRV"})
    void variableMayAskForTls(String variable) {
        launcher.with(variable, "https://a:1");

        assertThat(command("etcdctl get k")).contains("bcpkix");
    }

    @Test
    void smallClientHasARecordingForTls() {
        launcher.options("jangada", "train-health-tls");
        assertThat(command("etcdctl --cacert=ca.pem endpoint health")).contains("health-tls-25.aot")
                .doesNotContain("bcpkix", "cli.Main");
        launcher.with("THEN", "exit 75");
        assertThat(command("etcdctl --cacert=ca.pem endpoint health")).contains("bcpkix",
                "cli.Main");
    }

    @Test
    void healthyEndpointNeedsOnlyTheSmallClient() {
        launcher.options("jangada", "train-health");
        assertThat(command("etcdctl endpoint health")).contains("health-25.aot", "QuickHealth")
                .doesNotContain("probe-25.aot", "cli.Main");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl --user=a:b endpoint health",
        "etcdctl --endpoints=unix://a endpoint health", "etcdctl get health"})
    void callThatTheSmallClientCannotMakeStartsOneJvm(String call) {
        assertThat(command(call)).contains("cli.Main").doesNotContain("QuickHealth");
    }

    private String command(String call) {
        String[] words = call.split(" ", 2);
        return launcher.run(words[0], words[1].split(" ", 0)).output();
    }
}
