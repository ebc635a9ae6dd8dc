// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.HostPort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FlagsTest {
    /** Valid values for flags whose rules are not in the table, but concern several flags or certain words. */
    private static final Map<String, String> LEGAL = Map.ofEntries(
            Map.entry("console", "on"),
            Map.entry("initial-cluster-state", "existing"),
            Map.entry("auto-compaction-mode", "revision"),
            Map.entry("logger", "zap"),
            Map.entry("v2-deprecation", "gone"),
            Map.entry("bcrypt-cost", "7"),
            Map.entry("cors", "http://page"),
            Map.entry("discovery-fallback", "exit"),
            Map.entry("snapshot-count", "9"),
            Map.entry("heartbeat-interval", "50"),
            Map.entry("max-request-bytes", "9"),
            Map.entry("max-txn-ops", "9"),
            Map.entry("election-timeout", "500"),
            Map.entry("max-concurrent-streams", "9"),
            Map.entry("auth-token", "jwt,sign-method=HS256,priv-key=key.pem"),
            Map.entry("tls-min-version", "TLS1.3"),
            Map.entry("tls-max-version", "TLS1.2"),
            Map.entry("rate-limit-methods", "Range=7"),
            Map.entry("feature-gates", "InitialCorruptCheck=true"),
            Map.entry("cipher-suites", "TLS_RSA_WITH_AES_128_CBC_SHA"));
    /** Flags that are valid only together with others. */
    private static final Set<String> TOGETHER = Set.of("discovery-token",
            "discovery-endpoints", "name", "initial-cluster",
            "initial-advertise-peer-urls", "listen-client-urls", "cert-file", "key-file",
            "client-cert-file", "client-key-file", "client-cert-auth", "client-crl-file",
            "client-cert-allowed-cn", "client-cert-allowed-hostname", "trusted-ca-file",
            "peer-cert-file", "peer-key-file",
            "peer-client-cert-file", "peer-client-key-file", "peer-client-cert-auth",
            "peer-crl-file", "peer-cert-allowed-cn", "peer-cert-allowed-hostname",
            "peer-trusted-ca-file");

    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it.
    private Path folder;

    static List<Flag> flags() {
        return List.copyOf(FlagTable.all().values());
    }

    @Test
    void tableContainsAllFlagsOfEtcd() {
        assertThat(FlagTable.all()).as(
                "113 of etcd 3.7, 15 that it accepts of former versions, 7 of 3.5 and 3.6, 15 of Jangada")
                .hasSize(150).containsKeys("name", "unsafe-no-fsync", "vv")
                .doesNotContainKeys("discovery", "discovery-proxy");
        for (Flag flag : flags()) {
            assertThat(flag.text()).as(flag.name()).isNotBlank();
            assertThat(flag.variable()).matches("[A-Z0-9_.]+");
        }
    }

    @ParameterizedTest
    @MethodSource("flags")
    void everyFlagIsAcceptedInEverySpelling(Flag flag) throws Exception {
        String value = value(flag);
        List<List<String>> spellings = new ArrayList<>(List.of(
                List.of("-" + flag.name() + "=" + value),
                List.of("--" + flag.name() + "=" + value)));
        if (!flag.isSwitch()) {
            spellings.add(List.of("-" + flag.name(), value));
            spellings.add(List.of("--" + flag.name(), value));
        }
        for (List<String> spelling : spellings) {
            assertThat(FlagArguments.parse(spelling).values()).as("%s", spelling)
                    .isEqualTo(Map.of(flag.name(), value));
        }
    }

    /** The names are from the manifests that kubeadm writes for etcd 3.5. */
    @Test
    void formerExperimentalNamesAreAliases() throws Exception {
        String old = "experimental-watch-progress-notify-interval";
        Path file = Files.writeString(folder.resolve("etcd.yaml"), old + ": 5s\n");
        for (FlagValues given : List.of(values("--" + old + "=5s"),
                values("--config-file=" + file),
                FlagValues.of(FlagArguments.parse(List.of()),
                        Map.of("ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL", "5s")))) {
            assertThat(given.duration("watch-progress-notify-interval"))
                    .isEqualTo(Duration.ofSeconds(5));
            assertThat(given.notes()).noneMatch(note -> note.contains("unknown")
                    || note.contains("unrecognized"));
        }
        assertThat(ServerFlags.config(values("--experimental-initial-corrupt-check=true"))
                .corruption().initialCheck()).isTrue();
    }

    @ParameterizedTest
    @MethodSource("flags")
    void everyFlagHasAValidDefaultAndTheDocumentedUse(Flag flag) throws Exception {
        if (!flag.byDefault().isEmpty()) {
            flag.check(flag.byDefault());
            assertThat(values("--" + flag.name() + "=" + flag.byDefault()).notes()).isEmpty();
        }
        String argument = "--" + flag.name() + "=" + value(flag);
        switch (flag.use()) {
            case USED -> {
                boolean isAlone = !TOGETHER.contains(flag.name())
                        && !flag.name().equals("config-file");
                if (isAlone) {
                    assertThat(ServerFlags.config(values(argument))).isNotNull();
                }
            }
            case IGNORED -> assertThat(values(argument).notes()).containsExactly(
                    (flag.name().startsWith("bootstrap-defrag") ? "Skipping defragmentation: " : "")
                            + "--" + flag.name() + " has no effect: " + flag.text());
            case REFUSED -> assertThatThrownBy(() -> values(argument))
                    .isInstanceOf(ConfigException.class)
                    .hasMessage("--" + flag.name() + " is refused: " + flag.text());
        }
    }

    @ParameterizedTest
    @MethodSource("flags")
    void everyFlagHasAnEnvironmentVariable(Flag flag) throws Exception {
        if (flag.use() == Flag.Use.REFUSED
                || List.of("config-file", "version").contains(flag.name())) {
            return;
        }
        String variable = flag.name().toUpperCase(Locale.ROOT).replace('-', '_');
        FlagValues read = FlagValues.of(FlagArguments.parse(List.of()),
                Map.of("ETCD_" + variable, value(flag)));
        assertThat(read.text(flag.name())).isEqualTo(value(flag));
        assertThat(read.notes()).noneMatch(note -> note.startsWith("unrecognized"));
    }

    /** A value other than the default. */
    private static String value(Flag flag) {
        if (LEGAL.containsKey(flag.name())) {
            return Objects.requireNonNull(LEGAL.get(flag.name()));
        }
        return switch (flag.kind()) {
            case STRING, DROPPED -> "7";
            case STATE -> "existing";
            case URLS -> "http://127.0.0.1:7";
            case BOOL -> flag.byDefault().equals("true") ? "false" : "true";
            case NUMBER, UNSIGNED -> "77";
            case DURATION -> "7s";
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"--no-such-flag", "-nope=1", "--discovery=x",
        "--heartbeat-interval=abc", "--listen-peer-urls=foo", "--initial-cluster-state=foo",
        "--listen-metrics-urls=http://127.0.0.1:7,x",
        "--pre-vote=maybe", "--grpc-keepalive-timeout=5", "--name", "---name=x", "--=x"})
    void malformedArgumentIsASyntaxErrorAsInGo(String argument) {
        assertThatThrownBy(() -> FlagArguments.parse(List.of(argument)))
                .isInstanceOf(FlagSyntaxException.class);
    }

    @Test
    void removedFlagsThatAreOffAreAccepted() throws Exception {
        assertThat(FlagArguments.parse(List.of("--enable-v2=0", "--proxy", "off", "--discovery=",
                "--proxy-failure-wait", "7000", "--debug=false", "--name", "a")).values())
                .isEqualTo(Map.of("name", "a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--enable-v2", "--proxy=readonly", "--discovery=x",
        "--discovery-proxy=x", "--debug",
        "--log-output=stdout", "--log-package-levels=raft=DEBUG", "--v2-deprecation=not-yet",
        "--logger=capnslog"})
    void removedFeatureIsRefusedWithAdvice(String flag) {
        assertThatThrownBy(() -> ServerFlags
                .config(FlagValues.of(FlagArguments.parse(List.of(flag)), Map.of())))
                .hasMessageContaining(". Remove ");
    }

    @Test
    void booleanFlagTakesNoSeparateValue() {
        assertThatThrownBy(() -> FlagArguments.parse(List.of("--pre-vote", "false")))
                .isInstanceOf(ConfigException.class)
                .hasMessage("\"false\" is not a valid flag");
        assertThatThrownBy(() -> FlagArguments.parse(List.of("--name=x", "--", "--name=y")))
                .isInstanceOf(ConfigException.class);
    }

    @Test
    void helpNamesEveryFlag() throws Exception {
        assertThat(FlagArguments.parse(List.of("--name=x", "-h")).asksForHelp()).isTrue();
        for (Flag flag : flags()) {
            assertThat(FlagHelp.text()).contains("\n  --" + flag.name());
        }
    }

    @Test
    void flagOverridesOurVariableAndThatOverridesEtcds() throws Exception {
        Map<String, String> both = Map.of("ETCD_DATA_DIR", "etcd", "JANGADA_DATA_DIR", "ours");
        assertThat(FlagValues.of(FlagArguments.parse(List.of("-data-dir=flag")), both)
                .text("data-dir")).isEqualTo("flag");
        assertThat(FlagValues.of(FlagArguments.parse(List.of()), both).text("data-dir"))
                .isEqualTo("ours");
        assertThat(FlagValues.of(FlagArguments.parse(List.of()),
                Map.of("ETCD_DATA_DIR", "etcd", "JANGADA_DATA_DIR", "", "ETCD_NOPE", "1",
                        "ETCD_NAME", "m"))
                .notes()).containsExactly("unrecognized environment variable: ETCD_NOPE");
        assertThatThrownBy(() -> FlagValues.of(FlagArguments.parse(List.of()),
                Map.of("ETCD_ELECTION_TIMEOUT", "soon"))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("--election-timeout").hasMessageContaining("soon");
    }

    @Test
    void variablesOfContainerImagesAreIgnored() throws Exception {
        FlagValues read = FlagValues.of(FlagArguments.parse(List.of()),
                Map.of("ETCD_VERSION", "3.5.9", "ETCD_UNSUPPORTED_ARCH", "arm64"));

        assertThat(read.given()).isEmpty();
        assertThat(read.notes()).isEmpty();
    }

    @Test
    void flagsFollowTheRulesOfEtcd() throws Exception {
        assertBroken("50000", "--election-timeout=50001");
        assertBroken("at least 5 times", "--election-timeout=499", "--heartbeat-interval=100");
        assertBroken("--advertise-client-urls is required",
                "--listen-client-urls=http://127.0.0.1:1");
        assertBroken("--initial-advertise-peer-urls is",
                "--initial-cluster=default=http://127.0.0.9:2380");
        assertBroken("does not name this member", "--initial-cluster=other=http://localhost:2380");
        assertBroken("must be \"zap\"", "--logger=capnslog");
        ServerConfig config = ServerFlags.config(values("--name=m",
                "--listen-client-urls=http://0.0.0.0:1", "--advertise-client-urls=http://h:1",
                "--listen-metrics-urls=http://127.0.0.1:2,http://127.0.0.1:3",
                "--cors=http://a,https://b:1",
                "--host-whitelist=", "--enable-grpc-gateway=false", "--metrics=extensive",
                "--max-txn-ops=0x10"));
        assertThat(config.dataDir()).isEqualTo(Path.of("m.etcd"));
        assertThat(config.http().listenMetricsUrls()).hasSize(2);
        assertThat(config.http().corsOrigins()).containsExactlyInAnyOrder("http://a",
                "https://b:1");
        assertThat(config.http().allowsHost("any")).isTrue();
        assertThat(config.http().gateway()).isFalse();
        assertThat(config.http().extensiveMetrics()).isTrue();
        assertThat(config.maxTxnOps()).isEqualTo(16);
        assertThat(config.maxConcurrentStreams()).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void discoveryFallbackMattersOnlyWithDiscovery() throws Exception {
        String proxy = "--discovery-fallback=proxy";
        assertThat(ServerFlags.config(values(proxy)).bootstrap())
                .isEqualTo(new Bootstrap.InitialCluster());
        assertBroken("--discovery-fallback is \"proxy\", must be \"exit\"", proxy,
                "--discovery-token=t", "--discovery-endpoints=http://h:1");
    }

    @Test
    void limitOutOfRangeIsReportedWithItsFlag() throws Exception {
        assertBroken("--max-client-connections is 0, must be at least 1",
                "--max-client-connections=0");
        assertBroken("--max-waiting-ranges is 0, must be at least 1", "--max-waiting-ranges=0");
        assertBroken("--max-pending-response-bytes is -1, must be at least 0",
                "--max-pending-response-bytes=-1");
        assertBroken("--max-stream-resets is -1, must be at least 0", "--max-stream-resets=-1");
        assertBroken("--rate-limit-per-user is -1, must be at least 0", "--rate-limit-per-user=-1");
        assertBroken("--rate-limit-methods: Put is 0, must be at least 1",
                "--rate-limit-methods=Put=0");
    }

    @Test
    void walLimitComesFromAFlagAVariableOrTheFile() throws Exception {
        Path file = Files.writeString(folder.resolve("etcd.yaml"), "max-wal-bytes: 8589934592\n");
        for (FlagValues given : List.of(values("--max-wal-bytes=8589934592"),
                values("--config-file=" + file), FlagValues.of(FlagArguments.parse(List.of()),
                        Map.of("JANGADA_MAX_WAL_BYTES", "8589934592")))) {
            assertThat(ServerOptions.of(given).walBytesMax()).isEqualTo(8L << 30);
        }
        assertThat(ServerOptions.of(values()).walBytesMax())
                .isEqualTo(ServerOptions.DEFAULT.walBytesMax());
    }

    @Test
    void gateOrFormerFlagTurnsLeaseCheckpointsOn() throws Exception {
        for (String on : List.of("--feature-gates=LeaseCheckpoint=true",
                "--feature-gates=AllAlpha=true", "--experimental-enable-lease-checkpoint")) {
            assertThat(ServerOptions.of(values(on)).withWalBytesMax(1).leaseCheckpointInterval())
                    .as(on).hasMinutes(5);
        }
        assertThat(ServerOptions.of(values()).leaseCheckpointInterval()).isZero();
        for (Duration bad : List.of(Duration.ofMillis(999), Duration.ofHours(25))) {
            assertThatThrownBy(() -> ServerOptions.DEFAULT.withLeaseCheckpointInterval(bad))
                    .hasMessageContainingAll(bad.toString(), "between one second and one day");
        }
    }

    @Test
    void bootstrapWithMajorityTakesOnlyIdsOfDirectories() throws Exception {
        assertThat(ServerOptions.of(values()).bootstrapWithMajority()).isEmpty();
        assertThat(ServerOptions.of(values("--bootstrap-with-majority=5f3a09c1, 00c0ffee"))
                .bootstrapWithMajority()).containsExactlyInAnyOrder("5f3a09c1", "00c0ffee");
        assertThatThrownBy(() -> ServerOptions.of(values("--bootstrap-with-majority=true")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("\"true\"", "copy the ID from its log");
    }

    @Test
    void badWalLimitIsReportedWithItsValue() {
        assertThatThrownBy(() -> ServerOptions.of(values("--max-wal-bytes=-1")))
                .isInstanceOf(ConfigException.class)
                .hasMessage("--max-wal-bytes is -1, must be at least 0");
        assertThatThrownBy(() -> values("--max-wal-bytes=2GiB"))
                .hasMessageContainingAll("max-wal-bytes", "2GiB");
    }

    /** Some documentation recommends more than the possible maximum, and etcd accepts it. */
    @Test
    void tooLargeMaxRequestBytesIsReducedWithANote() throws Exception {
        FlagValues most = values("--max-request-bytes=66060288");
        assertThat(ServerFlags.config(most).maxRequestBytes()).isEqualTo(63 << 20);
        assertThat(most.notes()).isEmpty();
        for (String more : List.of("104857600", "99999999999")) {
            FlagValues values = values("--max-request-bytes=" + more);
            assertThat(ServerFlags.config(values).maxRequestBytes()).isEqualTo(63 << 20);
            assertThat(values.notes()).singleElement().asString()
                    .startsWith("--max-request-bytes is " + more + ", but is treated as 66060288");
        }
    }

    @Test
    void impossibleValuesAreCorrectedWithANoteAsInEtcd() throws Exception {
        FlagValues values = values("--watch-progress-notify-interval=10ms", "--bcrypt-cost=99",
                "--snapshot-count=0", "--max-concurrent-streams=0", "--corrupt-check-time=-1s",
                "--auth-token=jwt,sign-method=HS256,foo=1,priv-key=k");
        ServerConfig config = ServerFlags.config(values);
        assertThat(config.watchProgressNotifyInterval()).isEqualTo(Duration.ofMillis(100));
        assertThat(config.auth().bcryptCost()).isEqualTo(10);
        assertThat(config.snapshotCount()).isEqualTo(10_000);
        assertThat(config.maxConcurrentStreams()).isEqualTo(Integer.MAX_VALUE);
        assertThat(config.corruption().checkTime()).isZero();
        assertThat(config.auth().token()).isEqualTo(new AuthConfig.Jwt(Optional.empty(),
                Optional.of(Path.of("k")), "HS256", Duration.ofMinutes(5)));
        assertThat(values.notes()).hasSize(6).contains(
                "--watch-progress-notify-interval is 10ms, but is treated as 100ms: shorter intervals are not supported",
                "--bcrypt-cost is 99, but is treated as 10: bcrypt allows costs from 4 to 31");
    }

    @Test
    void allFeatureGatesOfAStageCanBeEnabledTogether() throws Exception {
        CorruptionConfig all = ServerFlags
                .config(values("--feature-gates=AllAlpha=true,InitialCorruptCheck=false,"))
                .corruption();
        assertThat(all.compactHashCheck()).isTrue();
        assertThat(all.initialCheck()).isFalse();
    }

    @Test
    void anEmptyListOfUrlsIsTheDefaultAndSchemesAreInSmallLetters() throws Exception {
        ServerConfig config = ServerFlags.config(values("--listen-peer-urls=",
                "--initial-advertise-peer-urls=HTTP://Host:1,HTTP://Host:1"));
        assertThat(config.listenPeerUrls()).hasToString("[http://localhost:2380]");
        assertThat(config.initialAdvertisePeerUrls()).hasToString("[http://Host:1]");
    }

    @Test
    void wildcardListenUrlIsAdvertisedWithTheMachinesAddress() throws Exception {
        String host = DefaultHost.address().orElse("localhost");
        ServerConfig config = ServerFlags
                .config(values("--name=m", "--listen-peer-urls=http://0.0.0.0:2380"));
        assertThat(config.initialAdvertisePeerUrls())
                .hasToString("[http://" + host + ":2380]")
                .isEqualTo(config.initialCluster().get("m"));
        assertThat(ServerFlags.config(values("--listen-peer-urls=http://0.0.0.0:7",
                "--initial-advertise-peer-urls=http://localhost:2380"))
                .initialAdvertisePeerUrls()).as("an explicit URL is not changed")
                .hasToString("[http://localhost:2380]");
        assertThat(DefaultHost
                .defaultInterface(List.of("Iface Destination Gateway Flags RefCnt Use Metric Mask",
                        "eth0 000200C0 00000000 0001 0 0 0 00FFFFFF 0 0 0",
                        "eth1\t00000000\t010200C0\t0003\t0\t0\t0\t00000000\t0\t0\t0")))
                .contains("eth1");
    }

    @Test
    void unknownMethodOrFeatureGateIsRefused() throws Exception {
        assertBroken("there is no method \"Puts\"; methods are Alarm, ",
                "--rate-limit-methods=Range=5,Puts=1");
        assertThat(ServerFlags.config(values("--rate-limit-methods=Range=5, Lock=6")).limits()
                .methodRequestsPerSecond()).isEqualTo(Map.of("Range", 5, "Lock", 6));
        assertBroken("there is no gate \"InitialCorruptChek\"; gates are AllAlpha, ",
                "--feature-gates=InitialCorruptChek=true");
    }

    @Test
    void invalidCorsOriginIsRefused() throws Exception {
        for (String none : List.of("%zz", "a", "http://a:80/path", "http://a b", "http://",
                "ftp://a",
                "http://a:80,b")) {
            assertBroken("--cors: \"", "--cors=" + none);
        }
        assertThat(ServerFlags.config(values("--cors=")).http().corsOrigins()).isEmpty();
        assertThat(ServerFlags.config(values("--cors=*")).http().allowsAllOrigins()).isTrue();
    }

    @Test
    void hostNameMayContainAnUnderscore() throws Exception {
        ServerConfig config = ServerFlags.config(values("--name=m1",
                "--initial-advertise-peer-urls=http://stack_etcd1:2380",
                "--initial-cluster=m1=http://stack_etcd1:2380,m2=http://stack_etcd2:2380",
                "--cors=http://my_page,https://my_page:1"));

        assertThat(config.initialAdvertisePeerUrls().get(0).hostPort())
                .isEqualTo(new HostPort("stack_etcd1", 2380));
        assertThat(config.http().allowsOrigin("http://my_page")).isTrue();
        assertThat(ServerUrl.parse("url", "http://[::1]:2380").hostPort())
                .isEqualTo(new HostPort("::1", 2380));
        for (String none : List.of("http://a_b", "http://a_b:", "http://a_b:65536",
                "http://a_b:1:2", "http://a b:1", "http:/a_b:1")) {
            assertThatThrownBy(() -> ServerUrl.parse("url", none)).as(none)
                    .isInstanceOf(ConfigException.class);
        }
    }

    @Test
    void sameAddressCannotBeUsedForTwoListeners() throws Exception {
        assertBroken("two listen URLs must not have the same address: http://127.0.0.1:5 and"
                + " https://127.0.0.1:5", "--listen-peer-urls=http://127.0.0.1:5",
                "--listen-metrics-urls=https://127.0.0.1:5");
        assertThat(ServerFlags.config(values("--listen-peer-urls=http://127.0.0.1:0",
                "--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://h:1"))
                .listenPeerUrls()).hasSize(1);
    }

    private static void assertBroken(String why, String... arguments) {
        assertThatThrownBy(() -> ServerFlags.config(values(arguments)).checkInitialCluster())
                .isInstanceOf(ConfigException.class).hasMessageContaining(why);
    }

    private static FlagValues values(String... arguments) throws Exception {
        return FlagValues.of(FlagArguments.parse(List.of(arguments)), Map.of());
    }
}
