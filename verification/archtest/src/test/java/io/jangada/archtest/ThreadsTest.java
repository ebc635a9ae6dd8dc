// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks who makes threads (docs/reference/threads.md), and on which of them a call may block (blocking-calls.md). */
@Tag("slow")
class ThreadsTest {
    private static final Path THREADS = Path.of("../../docs/reference/threads.md");
    private static final Path BLOCKING_CALLS = Path.of("blocking-calls.md");
    private static final String[] OF_A_MEMBER = {"io.jangada.server..", "io.jangada.raftnode..",
        "io.jangada.network..", "io.jangada.mvcc..", "io.jangada.client.."};
    private static final Pattern NAME = Pattern.compile("`([A-Z]\\w+)`");

    /** Calls by owner, name and types of arguments; a constructor is called {@code <init>}. */
    private static final Pattern MAKES_THREADS = Pattern.compile(
            "(java.lang.Thread.(ofPlatform|ofVirtual|startVirtualThread|<init>)"
                    + "|java.util.concurrent.Executors.new.*"
                    + "|java.util.concurrent.(Scheduled)?ThreadPoolExecutor.<init>"
                    + "|io.netty.channel.*EventLoopGroup.<init>"
                    + "|io.jangada.network.tcp.NettyLoops.create)\\(.*");
    private static final Pattern MAKES_VIRTUAL_THREADS = Pattern.compile(
            "(java.lang.Thread.(ofVirtual|startVirtualThread)|.*Executors.newVirtualThread.*)\\(.*");
    private static final Pattern LOOKS_NAMES_UP = Pattern.compile(
            "java.net.InetAddress.(getAllByName|getByName|get(Canonical)?HostName|getLocalHost)\\(.*"
                    + "|java.net.InetSocketAddress.(getHostName\\(|<init>\\(String).*"
                    + "|javax.naming.directory.InitialDirContext.<init>\\(.*");
    private static final Pattern FORCES = Pattern.compile(
            "(.*Channel.force|io.jangada.wal.disk.\\w+.(force|syncDirectory|createDirectories)"
                    + "|io.jangada.wal.internal.SmallFile.(replace|create|mark|delete)"
                    + "|io.jangada.wal.Wal.force)\\(.*");
    private static final Pattern ASKS_ROCKSDB = Pattern
            .compile("org.rocksdb.RocksDB.(open|openReadOnly|flush|compactRange)\\(.*");

    @Test
    void eachClassThatMakesThreadsIsInTheTable() throws IOException {
        assertThat(callers(MAKES_THREADS))
                .containsExactlyInAnyOrderElementsOf(named(THREADS, "| Netty's", "| `"));
        assertThat(callers(MAKES_VIRTUAL_THREADS)).as("a member has no virtual threads").isEmpty();
    }

    @Test
    void blockingCallsAreMadeWhereTheTableSays() throws IOException {
        assertThat(callers(LOOKS_NAMES_UP)).isEqualTo(named(BLOCKING_CALLS, "| DNS lookup"));
        assertThat(callers(FORCES)).isEqualTo(named(BLOCKING_CALLS, "| fsync"));
        assertThat(callers(ASKS_ROCKSDB)).isEqualTo(named(BLOCKING_CALLS, "| RocksDB"));
    }

    private static Stream<JavaCodeUnit> units() {
        return House.CLASSES.that(resideInAnyPackage(OF_A_MEMBER)).stream()
                .flatMap(type -> type.getCodeUnits().stream());
    }

    private static Stream<String> calls(JavaCodeUnit unit) {
        return Stream.concat(unit.getCallsFromSelf().stream(),
                unit.getCodeUnitReferencesFromSelf().stream()).map(ThreadsTest::target);
    }

    private static String target(JavaAccess<?> access) {
        String arguments = access.getTarget() instanceof CodeUnitAccessTarget unit
                ? unit.getRawParameterTypes().stream().map(JavaClass::getSimpleName)
                        .collect(Collectors.joining(","))
                : "";
        return access.getTargetOwner().getName() + "." + access.getTarget().getName() + "("
                + arguments + ")";
    }

    /** The names of the classes, of inner ones the outermost, that make such calls. */
    private static Set<String> callers(Pattern such) {
        return units().filter(unit -> calls(unit).anyMatch(such.asMatchPredicate()))
                .map(unit -> outermost(unit.getOwner()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String outermost(JavaClass type) {
        return type.getEnclosingClass().map(ThreadsTest::outermost).orElseGet(type::getSimpleName);
    }

    /** The classes in the second column of the rows that begin so. */
    private static Set<String> named(Path page, String... beginnings) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> Arrays.stream(beginnings).anyMatch(line::startsWith))
                .flatMap(line -> NAME.matcher(line.split("\\|", -1)[2]).results())
                .map((MatchResult name) -> name.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
