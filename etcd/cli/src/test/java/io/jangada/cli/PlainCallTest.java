// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.jangada.cli.internal.arguments.EnvironmentDefaults;
import io.jangada.cli.internal.arguments.Etcdctl;
import io.jangada.cli.internal.arguments.GlobalFlags;
import io.jangada.cli.internal.arguments.PlainCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Compares {@link PlainCall} with picocli, which defines what the arguments mean. */
class PlainCallTest {
    private static final List<String> ODD_WORDS = List.of("k", "", "true", "false", "5", "+5", "-5",
            "0x10", "4294967296", "3s", "a,b", "a,,", "\"a,b\"", "a=b", "${user.home}", "$$", "@f",
            "_NULL_", "get", "put", "health", "-", "--", "-h", "-w", "-w=json", "-wjson", "--hex",
            "--hex=false", "--hex=1", "--prefix", "--prev-kv", "--limit", "--user", "--user=",
            "--endpoints", "--write-out", "--insecure-transport", "--max-recv-bytes", "--cluster",
            "--dial-timeout");
    private static final List<String> VARIABLES = List.of("ETCDCTL_ENDPOINTS", "JANGADA_USER",
            "ETCDCTL_HEX", "ETCDCTL_MAX_RECV_BYTES", "ETCDCTL_WRITE_OUT", "JANGADA_LIMIT",
            "ETCDCTL_PREFIX");

    @Tag("slow")
    @ParameterizedTest
    @ValueSource(strings = {"get", "put", "endpoint health"})
    void everyFlagIsPlainAndMeansWhatItMeansForPicocli(String command) {
        List<String> words = List.of(command.split(" "));
        assertPlain(words, Map.of());
        for (OptionSpec flag : parsed(words, Map.of()).getCommandSpec().options()) {
            if (flag.usageHelp() || flag.versionHelp()) {
                continue;
            }
            String value = otherThanDefault(flag);
            for (String name : flag.names()) {
                assertPlain(joined(words, List.of(name + "=" + value)), Map.of());
            }
            List<String> apart = flag.arity().max() == 0
                    ? List.of(flag.longestName())
                    : flag.arity().min() == 1 ? List.of(flag.longestName(), value) : List.of();
            assertPlain(Etcdctl.isGlobal(flag) ? joined(apart, words) : joined(words, apart),
                    Map.of());
            assertPlain(words, Map.of("ETCDCTL_" + flag.longestName().substring(2)
                    .toUpperCase(Locale.ROOT).replace('-', '_'), value));
        }
    }

    @Test
    @Tag("thorough")
    void oddCallIsLeftToPicocliOrMeansTheSame() {
        long seed = Long.getLong("jangada.seed", 1);
        var random = new Random(seed);
        int plainCount = 0;
        for (int i = 0; i < Integer.getInteger("jangada.calls", 1_000); i++) {
            var args = new ArrayList<>(List.of(
                    oneOf(List.of("get", "put", "endpoint health"), random).split(" ")));
            for (int added = random.nextInt(1, 5); added > 0; added--) {
                args.add(random.nextInt(4) == 0 ? random.nextInt(args.size()) : args.size(),
                        oneOf(ODD_WORDS, random));
            }
            var environment = Map.of(oneOf(VARIABLES, random), oneOf(ODD_WORDS, random));
            if (PlainCall.of(args, environment).isPresent()) {
                plainCount++;
                assertThatCode(() -> assertPlain(args, environment))
                        .as("seed %d: %s %s", seed, environment, args).doesNotThrowAnyException();
            }
        }
        assertThat(plainCount).isGreaterThan(50);
    }

    private static void assertPlain(List<String> args, Map<String, String> environment) {
        assertThat(PlainCall.of(args, environment)).as("%s %s", environment, args).get()
                .usingRecursiveComparison().isEqualTo(parsed(args, environment).getCommand());
    }

    private static CommandLine parsed(List<String> args, Map<String, String> environment) {
        String[] words = args.toArray(new String[0]);
        CommandLine line = Main.commandLine(Tool.ETCDCTL, Tool.ETCDCTL.commands(words))
                .setDefaultValueProvider(new EnvironmentDefaults(environment));
        return line.parseArgs(GlobalFlags.afterCommand(words, line)).asCommandLineList().getLast();
    }

    private static String otherThanDefault(OptionSpec flag) {
        if (flag.typeInfo().isBoolean()) {
            return Boolean.toString(!"true".equals(flag.defaultValue()));
        }
        return flag.type() == Duration.class ? "1m7s" : flag.type().isPrimitive() ? "7" : "a,b";
    }

    private static List<String> joined(List<String> first, List<String> second) {
        var all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }

    private static String oneOf(List<String> words, Random random) {
        return words.get(random.nextInt(words.size()));
    }
}
