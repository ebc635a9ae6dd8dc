// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that etcd's configuration file is parsed as by etcd 3.7.1. */
class ConfigFileTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    @Test
    void fileIsParsedAsInEtcd() throws Exception {
        FlagValues read = FlagValues.of(
                FlagArguments.parse(List.of("--config-file", file("""
                        # A comment.
                        name: m1
                        data-dir: /var/lib/x
                        election-timeout: 2000
                        pre-vote: false
                        grpc-keepalive-interval: 60000000000
                        watch-progress-notify-interval: 1m
                        log-outputs: [stderr, /tmp/x.log]
                        initial-cluster: m1=http://localhost:2380
                        client-transport-security:
                          client-cert-auth: false
                          trusted-ca-file: ''
                        peer-transport-security:
                          auto-tls: false
                        nonsense: 1
                        """), "--name=other")),
                Map.of("ETCD_NAME", "another"));
        ServerConfig config = ServerFlags.config(read);
        assertThat(config.name()).isEqualTo("m1");
        assertThat(config.dataDir()).isEqualTo(Path.of("/var/lib/x"));
        assertThat(config.electionTimeoutMillis()).isEqualTo(2_000);
        assertThat(config.preVote()).isFalse();
        assertThat(config.grpcKeepaliveInterval()).isEqualTo(Duration.ofMinutes(1));
        assertThat(config.watchProgressNotifyInterval()).isEqualTo(Duration.ofMinutes(1));
        assertThat(read.text("log-outputs")).isEqualTo("stderr,/tmp/x.log");
        assertThat(read.notes())
                .anyMatch(note -> note.contains("unknown key, which is ignored: nonsense"))
                .anyMatch(note -> note.contains("ignored"));
    }

    /** The sample file that comes with etcd. Some of its keys are obsolete. */
    @Test
    void sampleFileOfEtcdIsAccepted() throws Exception {
        FlagValues read = values("""
                name: 'default'
                data-dir:
                wal-dir:
                snapshot-count: 10000
                heartbeat-interval: 100
                election-timeout: 1000
                quota-backend-bytes: 0
                listen-peer-urls: http://localhost:2380
                listen-client-urls: http://localhost:2379
                max-snapshots: 5
                max-wals: 5
                cors:
                initial-advertise-peer-urls: http://localhost:2380
                advertise-client-urls: http://localhost:2379
                discovery:
                discovery-fallback: 'proxy'
                discovery-proxy:
                discovery-srv:
                initial-cluster:
                initial-cluster-token: 'etcd-cluster'
                initial-cluster-state: 'new'
                strict-reconfig-check: false
                enable-pprof: true
                proxy: 'off'
                proxy-failure-wait: 5000
                client-transport-security:
                  cert-file:
                  key-file:
                  client-cert-auth: false
                  trusted-ca-file:
                  auto-tls: false
                peer-transport-security:
                  cert-file:
                  client-cert-auth: false
                  allowed-cn:
                  allowed-hostname:
                self-signed-cert-validity: 1
                log-level: debug
                logger: zap
                log-outputs: [stderr]
                force-new-cluster: false
                auto-compaction-mode: periodic
                auto-compaction-retention: "1"
                cipher-suites: [
                  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
                  TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
                ]
                tls-min-version: 'TLS1.2'
                tls-max-version: 'TLS1.3'
                """);
        ServerConfig config = ServerFlags.config(read);
        config.checkFirstStart();
        assertThat(config.strictReconfigCheck()).isFalse();
        assertThat(config.autoCompaction())
                .isEqualTo(new AutoCompaction.Periodic(Duration.ofHours(1)));
        assertThat(config.initialCluster()).containsOnlyKeys("default");
    }

    /** The expected values are those that etcd itself derives. It refuses unquoted texts that look like numbers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            initial-cluster-token: 2026-03-01          | initial-cluster-token | 2026-03-01
            initial-cluster-token: 2026-03-01 10:00:00 | initial-cluster-token | 2026-03-01 10:00:00
            name: 0123                                 | name                  | 0123
            name: 1e3                                  | name                  | 1e3
            name: yes                                  | name                  | yes
            name: !!str 5                              | name                  | 5
            NAME: m1                                   | name                  | m1
            Snapshot-Count: 7                          | snapshot-count        | 7
            max-request-bytes: 1.5e6                   | max-request-bytes     | 1500000
            max-request-bytes: 1_000                   | max-request-bytes     | 1000
            max-request-bytes: "1000"                  | max-request-bytes     | 1000
            quota-backend-bytes: 8e9                   | quota-backend-bytes   | 8000000000
            quota-backend-bytes: -1                    | quota-backend-bytes   | -1
            quota-backend-bytes: 8.0                   | quota-backend-bytes   | 8
            quota-backend-bytes: 010                   | quota-backend-bytes   | 8
            quota-backend-bytes: 018                   | quota-backend-bytes   | 18
            quota-backend-bytes: 0b11                  | quota-backend-bytes   | 3
            pre-vote: yes                              | pre-vote              | true
            pre-vote: off                              | pre-vote              | false
            grpc-keepalive-timeout: 1e9                | grpc-keepalive-timeout| 1000000000ns
            grpc-keepalive-timeout: 5s                 | grpc-keepalive-timeout| 5s
            auto-compaction-retention: 1               | auto-compaction-retention | 1
            """)
    void scalarsAreConvertedToTheTypesOfTheirFlags(String line, String flag, String value)
            throws Exception {
        assertThat(values(line).text(flag)).isEqualTo(value);
    }

    @Test
    void lastOfSeveralEqualKeysIsUsed() throws Exception {
        assertThat(values("name: a\nname: b\n").text("name")).isEqualTo("b");
        assertThat(values("name: a\nName: b\n").text("name")).as("the exact spelling wins")
                .isEqualTo("a");
        assertThat(values("name: a\n---\nname: b\n").text("name"))
                .as("only the first document is read")
                .isEqualTo("a");
        assertThat(values("x: &a {name: q}\n<<: *a\n").text("name")).isEqualTo("q");
        assertThat(values("").text("name")).isEqualTo("default");
    }

    @Tag("thorough")
    @Test
    void tabsAreAllowedOutsideIndentation() throws Exception {
        FlagValues read = values("""
                name:\tm1
                data-dir:\t /x\t\t# a\tcomment
                log-outputs:\t[
                \tstderr,\t'a\tb'
                ]\t
                initial-cluster-token: |
                  a\tb
                """);
        assertThat(read.text("name")).isEqualTo("m1");
        assertThat(read.text("data-dir")).isEqualTo("/x");
        assertThat(read.text("log-outputs")).isEqualTo("stderr,a\tb");
        assertThat(read.text("initial-cluster-token")).isEqualTo("a\tb\n");
        assertRefused("name: m1\nclient-transport-security:\n\tcert-file: x\n",
                "is not valid YAML: line 3: found character '\\t(TAB)'");
        assertRefused("log-outputs:\n-\tstderr\n", "is not valid YAML: line 2");
        assertRefused("name:\t\"x\"\n".repeat(GoYaml.TABS_MAX + 1),
                "has tabs in more than 1000 places");
    }

    @Test
    void fileWithWindowsLineBreaksIsAccepted() throws Exception {
        Path file = folder.resolve("windows.yml");
        Files.write(file, "\ufeffname: m1\r\npre-vote: false\r\n"
                .getBytes(StandardCharsets.UTF_16LE));
        assertThat(ConfigFile.read(file).values())
                .isEqualTo(Map.of("name", "m1", "pre-vote", "false"));
        Files.write(file, new byte[]{'a', ':', ' ', (byte) 0xff});
        assertThatThrownBy(() -> ConfigFile.read(file)).isInstanceOf(ConfigException.class)
                .hasMessageEndingWith("cannot be read: it is neither UTF-8 nor UTF-16");
    }

    @Test
    void discoveryHasItsOwnSection() throws Exception {
        ServerConfig config = ServerFlags.config(values("""
                name: m1
                Discovery-Config:
                  token: 2026-03-01
                  client:
                    endpoints: [http://a:1, b:2]
                    dial-timeout: 3000000000
                    request-timeout: 4000000000
                    keepalive-time: 5000000000
                    keepalive-timeout: 6000000000
                    max-request-bytes: 1
                    secure:
                      insecure-transport: true
                      cacert: ca.pem
                      cert: cert.pem
                      key: key.pem
                    auth:
                      username: u
                      password: 123
                """));
        assertThat(config.bootstrap()).isEqualTo(new Bootstrap.Registry(new RegistryConfig(
                "2026-03-01", List.of("http://a:1", "b:2"),
                new RegistryConfig.Times(Duration.ofSeconds(3), Duration.ofSeconds(4),
                        Duration.ofSeconds(5), Duration.ofSeconds(6)),
                new RegistryConfig.Tls(true, false, "cert.pem", "key.pem", "ca.pem"), "u",
                "123")));
        assertThat(config.initialClusterToken()).isEqualTo("2026-03-01");
    }

    /** A member that already has data does not need these settings. */
    @ParameterizedTest
    @ValueSource(strings = {"discovery: https://discovery.test/token", "discovery-config: {t: x}",
        "initial-clusters: m=http://a:1", "initial-cluster: ''", "discovery-srv-name: x"})
    void memberWithUnusableDiscoverySettingsDoesNotStartAlone(String line) throws Exception {
        ServerConfig config = ServerFlags.config(values(line));
        assertThatThrownBy(config::checkFirstStart).isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("the members of the new cluster are not known");
    }

    @Test
    void sectionsForTlsAndSocketsSetTheirFlags() throws Exception {
        assertThat(ConfigFile.read(Path.of(file("""
                client-transport-security:
                  Cert-File: a
                  client-cert-file: b
                  allowed-cn: [c, d]
                  name: x
                peer-transport-security:
                  cert-file: e
                  client-cert-auth: yes
                  skip-client-san-verification: true
                  allowed-hostname: [f]
                socket-options:
                  reuse-port: true
                """)))).isEqualTo(new ConfigFile(Map.of("cert-file", "a", "client-cert-file", "b",
                "client-cert-allowed-cn", "c,d", "peer-cert-file", "e", "peer-client-cert-auth",
                "true", "peer-skip-client-san-verification", "true", "peer-cert-allowed-hostname",
                "f", "socket-reuse-port", "true"), List.of("client-transport-security.name")));
    }

    @Test
    void listenUrlsInAFileNeedNoAdvertiseUrls() throws Exception {
        assertThat(ServerFlags.config(values("listen-client-urls: http://127.0.0.1:7"))
                .advertiseClientUrls()).hasToString("[http://localhost:2379]");
    }

    @Test
    void unreadableOrUnsupportedFileIsRefused() throws Exception {
        assertThat(FlagValues.of(FlagArguments.parse(List.of()),
                Map.of("ETCD_CONFIG_FILE", file("name: m2"))).text("name")).isEqualTo("m2");
        assertThat(FlagValues.of(FlagArguments.parse(List.of()),
                Map.of("ETCD_CONFIG_FILE", file("force-new-cluster: true")))
                .bool("force-new-cluster")).isTrue();
        assertRefused("election-timeout: soon", "--election-timeout is \"soon\"");
        assertRefused("quota-backend-bytes: 8.5", "--quota-backend-bytes is \"8.5\"");
        assertRefused("snapshot-count: -5", "--snapshot-count is \"-5\"");
        assertRefused("{{{", "is not valid YAML: line 1: ");
        assertRefused("- a", "must contain a YAML mapping of flag names to values");
        assertRefused("name: !!javax.script.ScriptEngineManager []", "is not valid YAML");
        assertRefused("initial-cluster: {m1: 'http://h:1'}",
                "--initial-cluster must have a single value in the configuration file");
        assertRefused("peer-transport-security: cert.pem",
                "peer-transport-security is \"cert.pem\", must be a nested YAML mapping");
        assertThatThrownBy(() -> ConfigFile.read(folder.resolve("missing")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("cannot be read: no such file");
        assertThatThrownBy(() -> ConfigFile.read(folder)).isInstanceOf(ConfigException.class)
                .hasMessageEndingWith("cannot be read: "
                        + (OS.WINDOWS.isCurrentOs() ? "permission denied" : "Is a directory"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            socket-options: &a {b: *a} | line 2: the anchor &a contains itself
            cipher-suites: &a [*a]     | line 2: the anchor &a contains itself
            b: &a {<<: *a}             | line 2: the anchor &a contains itself
            ? &a [*a]                  | line 2: the anchor &a contains itself
            max-txn-ops: !!int ten     | line 2: max-txn-ops has the tag !!int,
            enable-pprof: !!bool maybe | line 2: enable-pprof has the tag !!bool,
            name: !!map abc            | line 2: name has the tag !!map,
            name: !!str [a]            | line 2: name has the tag !!str,
            name: !!null abc           | line 2: name has the tag !!null,
            name: !!binary "%"         | line 2: name has the tag !!binary,
            name: !env NAME            | line 2: name has the tag !env,
            cipher-suites: [{a: b}]    | --cipher-suites must have a single value
            """)
    void wrongAliasOrTagIsNamed(String line, String words) {
        assertThatThrownBy(() -> values("data-dir: d\n" + line)).isInstanceOf(ConfigException.class)
                .hasMessageContaining(words);
    }

    @Test
    void fittingTagsAndManyAliasesAreAccepted() throws Exception {
        String aliases = IntStream.range(0, 200).mapToObj(i -> "k" + i + ": *tls\n")
                .collect(Collectors.joining());

        assertThat(values("""
                name: !!binary YWJj
                max-txn-ops: !!int "0x10"
                initial-cluster-token: !!timestamp 2020-01-01
                client-transport-security: &tls {auto-tls: !!bool true}
                peer-transport-security: {<<: *tls}
                """ + aliases).given()).isEqualTo(Map.of("name", "abc", "max-txn-ops", "16",
                "initial-cluster-token", "2020-01-01", "auto-tls", "true", "peer-auto-tls",
                "true"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"24 | [*a, *a]", "200 | [*a]"})
    void aliasesMayNotExpandWithoutBound(int levels, String level) {
        String yaml = "a0: &a0 x\n" + IntStream.range(0, levels)
                .mapToObj(i -> "a%d: &a%<d %s\n".formatted(i + 1, level.replace("a", "a" + i)))
                .collect(Collectors.joining());

        assertThatThrownBy(() -> values(yaml)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("with its aliases expanded, the file has more than");
    }

    @Test
    void compactionBySizeNeedsAQuotaAndTakesNoRetention() throws Exception {
        String size = "auto-compaction-mode: size\n";
        ServerConfig config = ServerFlags.config(values(
                size + "auto-compaction-retention: '0'\nquota-backend-bytes: 0"));
        assertThat(config.autoCompaction()).isEqualTo(new AutoCompaction.Size());
        assertThat(config.quotaBackendBytes()).isEqualTo(ServerConfig.DEFAULT_QUOTA_BYTES);

        assertThatThrownBy(() -> ServerFlags.config(values(size + "auto-compaction-retention: 1h")))
                .hasMessageContaining("remove one of the two");
        assertThatThrownBy(() -> ServerFlags.config(values(size + "quota-backend-bytes: -1")))
                .hasMessageContaining("--auto-compaction-mode=size needs one");
    }

    private String file(String yaml) throws Exception {
        return Files.writeString(folder.resolve("file.yml"), yaml).toString();
    }

    private FlagValues values(String yaml) throws Exception {
        return FlagValues.of(FlagArguments.parse(List.of("--config-file=" + file(yaml))),
                Map.of());
    }

    private void assertRefused(String yaml, String named) throws Exception {
        assertThatThrownBy(() -> values(yaml)).as(yaml).isInstanceOf(ConfigException.class)
                .hasMessageContaining(named);
    }
}
