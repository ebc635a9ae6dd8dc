// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.arguments;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Option;

class GoFlagsTest {

    @Test
    void oneDashMeansTheSameAsTwo() {
        assertThat(GoFlags.doubleDashed(
                new String[]{"server", "-name", "m1", "-data-dir=x", "--wal-dir", "y"}))
                .containsExactly("server", "--name", "m1", "--data-dir=x", "--wal-dir", "y");
    }

    @Test
    void otherArgumentsAreNotChanged() {
        assertThat(GoFlags.doubleDashed(new String[]{"put", "-h", "-1", "-a b", "--", "-name"}))
                .containsExactly("put", "-h", "-1", "-a b", "--", "-name");
    }

    @Test
    void flagOverridesOurVariableAndThatOverridesEtcds() {
        assertThat(dataDir(Map.of())).isEqualTo("default");
        assertThat(dataDir(Map.of("ETCD_DATA_DIR", "etcd"))).isEqualTo("etcd");
        assertThat(dataDir(Map.of("ETCD_DATA_DIR", "etcd", "JANGADA_DATA_DIR", "ours")))
                .isEqualTo("ours");
        assertThat(dataDir(Map.of("JANGADA_DATA_DIR", ""))).isEqualTo("default");
        assertThat(dataDir(Map.of("JANGADA_DATA_DIR", "ours"), "--data-dir=flag"))
                .isEqualTo("flag");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "t, true", "TRUE, true", "0, false", "F, false", "false, false"})
    void booleanFlagAcceptsTheValuesOfGo(String word, boolean isOn) {
        assertThat(options(Map.of("ETCD_FORCE", word)).force).isEqualTo(isOn);
    }

    @Test
    void booleanFlagWithoutValueIsTrue() {
        assertThat(options(Map.of(), "--force").force).isTrue();
        assertThat(options(Map.of("ETCD_FORCE", "true"), "--force").force).isTrue();
        assertThat(options(Map.of("ETCD_FORCE", "false"), "--force").force).isTrue();
    }

    @Test
    void helpFlagHasNoEnvironmentVariable() {
        assertThat(options(Map.of("ETCD_VERSION", "3.5.9")).version).isFalse();
    }

    private static String dataDir(Map<String, String> environment, String... arguments) {
        return options(environment, arguments).dataDir;
    }

    private static Options options(Map<String, String> environment, String... arguments) {
        var options = new Options();
        new CommandLine(options).setDefaultValueProvider(new EnvironmentDefaults(environment))
                .parseArgs(arguments);
        return options;
    }

    private static final class Options {
        @Option(names = "--data-dir", defaultValue = "default")
        private String dataDir = "";

        @Option(names = "--force", fallbackValue = "true")
        private boolean force;

        @Option(names = "--version", versionHelp = true)
        private boolean version;
    }
}
