// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import io.jangada.raftnode.Membership;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.host.ApiAccess;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.internal.TestHooks;
import io.jangada.server.StartException;
import io.jangada.simulation.Fault;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.Size;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the allowed dependencies between modules and packages. Maven cannot, because its
 * dependencies are transitive.
 */
@Tag("slow")
class ArrowsTest {
    private static final Path ROOT = Path.of("../..");
    private static final Pattern NAME = Pattern.compile("`([a-z0-9.]+)`");
    private static final Pattern IMPORT = Pattern
            .compile("(?m)^import (?:static )?(([a-z0-9.]+)\\.[A-Z]\\w*)");

    /** A module's package, and the packages of ours that it may know, separated by blanks. */
    @ParameterizedTest
    @CsvSource({
        "io.jangada.raft,         ''",
        "io.jangada.conformance,  'io.jangada.raft'",
        "io.jangada.wal,          'io.jangada.raft.model'",
        "io.jangada.network,      'io.jangada.raft.model'",
        "io.jangada.raftnode,     'io.jangada.raft io.jangada.wal io.jangada.network'",
        "io.jangada.client,       'io.jangada.raft io.jangada.raftnode io.jangada.network'",
        "io.jangada.checker,      ''",
        "io.jangada.harness,      ''",
        "io.jangada.mvcc,         ''",
        "io.jangada.bbolt,        ''",
        "io.jangada.server,       'io.jangada.raft io.jangada.raftnode io.jangada.mvcc io.jangada.api io.jangada.wal io.jangada.network io.jangada.bbolt'",
        "io.jangada.testkit,      'io.jangada.raft io.jangada.raftnode io.jangada.server io.jangada.api io.jangada.wal io.jangada.network'",
        "io.jangada.simulation,   'io.jangada.raft io.jangada.raftnode io.jangada.mvcc io.jangada.server io.jangada.api io.jangada.wal io.jangada.network io.jangada.checker'",
        "io.jangada.toolclient,   'io.jangada.server io.jangada.api io.jangada.wal.disk'",
        "io.jangada.backup,       'io.jangada.toolclient io.jangada.server io.jangada.api io.jangada.wal.disk'",
        "io.jangada.migrate,      'io.jangada.toolclient io.jangada.server io.jangada.api'",
        "io.jangada.cli,          'io.jangada.server io.jangada.api io.jangada.toolclient io.jangada.backup io.jangada.migrate'",
        "io.jangada.cli.internal.groups, 'io.jangada.cli io.jangada.toolclient.output io.jangada.client io.jangada.raft io.jangada.raftnode io.jangada.network'",
        "io.jangada.proof,        'io.jangada.server io.jangada.api io.jangada.cli io.jangada.conformance io.jangada.checker io.jangada.harness io.jangada.simulation'"})
    void knowsOnlyWhatItMay(String module, String allowed) {
        DescribedPredicate<JavaClass> ofOurs = resideInAPackage("io.jangada..");
        DescribedPredicate<JavaClass> may = resideInAnyPackage(
                (module + ".. " + allowed.replace(" ", ".. ") + "..").trim().split(" "));
        assertThat(House.CLASSES.that(resideInAPackage(module + ".."))).as("classes of " + module)
                .isNotEmpty();
        // The one command for embedded groups has a row of its own.
        noClasses().that().resideInAPackage(module + "..").and()
                .resideOutsideOfPackage(module + ".internal.groups")
                .should().dependOnClassesThat(ofOurs.and(DescribedPredicate.not(may)))
                .check(House.CLASSES);
    }

    /** Other projects can then use this file format without our other modules. */
    @Test
    void bboltKnowsTheJdkAlone() {
        classes().that().resideInAPackage("io.jangada.bbolt..").should()
                .onlyDependOnClassesThat(resideInAnyPackage("io.jangada.bbolt..", "java..",
                        "org.jspecify.annotations", ""))
                .check(House.CLASSES);
    }

    /** A module's first package wires the other ones, which use its values and exceptions. The tests below limit that. */
    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.jangada.(**)").should().beFreeOfCycles()
                .ignoreDependency(resideInAPackage("io.jangada.raftnode"),
                        resideInAPackage("io.jangada.raftnode.*.."))
                .ignoreDependency(resideInAPackage("io.jangada.simulation"),
                        resideInAPackage("io.jangada.simulation.internal.."))
                .ignoreDependency(resideInAPackage("io.jangada.server.*.."),
                        belongToAnyOf(StartException.class))
                .check(House.CLASSES);
    }

    @Test
    void serverHasOnlyItsApiOutsideOneInternalPackage() {
        classes().that().resideInAPackage("io.jangada.server..").should()
                .resideInAnyPackage("io.jangada.server", "io.jangada.server.config",
                        "io.jangada.server.backup", "io.jangada.server.internal..")
                .andShould().resideOutsideOfPackage("io.jangada.server.*..internal..")
                .check(House.CLASSES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raftnode", "server.internal", "simulation"})
    void architecturePageListsEveryFolderOnce(String module) throws IOException {
        List<String> table = table(module);

        assertThat(House.CLASSES.that(resideInAPackage("io.jangada." + module + ".*..")).stream()
                .map(JavaClass::getPackageName)
                .map(name -> row(table, name) < 0 ? name : table.get(row(table, name))).distinct())
                .as("the folders of %s, as docs/reference/code.md lists them", module)
                .containsExactlyInAnyOrderElementsOf(table);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raftnode", "server.internal", "simulation"})
    void packagesUseOnlyThoseBelowThemInTheTable(String module) throws IOException {
        List<String> table = table(module);

        assertThat(House.CLASSES.stream().filter(type -> row(table, type) >= 0)
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> row(table, use.getTargetClass()) > row(table, use.getOriginClass()))
                .map(Dependency::getDescription))
                .as("uses of a package that docs/reference/code.md lists further up").isEmpty();
    }

    /** The compiler copies constants, so only the sources show an import that is needed for nothing else. */
    @ParameterizedTest
    @CsvSource({"library/raftnode, raftnode", "etcd/server, server.internal",
        "verification/simulation, simulation"})
    void packagesImportOnlyThoseBelowThemInTheTable(String folder, String module)
            throws IOException {
        List<String> table = table(module);
        Path sources = ROOT.resolve(folder).resolve("src/main/java");
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = sources.relativize(file.getParent()).toString()
                        .replace(File.separatorChar, '.');
                int own = row(table, name);
                assertThat(IMPORT.matcher(Files.readString(file)).results()
                        .filter(found -> own >= 0 && row(table, found.group(2)) > own)
                        .map(found -> found.group(1)))
                        .as("imports of %s that docs/reference/code.md lists further up", file)
                        .isEmpty();
            }
        }
    }

    @Test
    void partsOfRaftnodeDoNotUseTheClassesThatWireThem() {
        noClasses().that().resideInAPackage("io.jangada.raftnode.*..").and()
                .doNotBelongToAnyOf(ApiAccess.class, GroupInternals.class, TestHooks.class).should()
                .dependOnClassesThat(belongToAnyOf(RaftHost.class, RaftHostBuilder.class,
                        RaftNode.class, Membership.class, Session.class))
                .check(House.CLASSES);
    }

    @Test
    void partsOfServerUseOnlyStartExceptionOfItsFirstPackage() {
        noClasses().that().resideInAPackage("io.jangada.server.*..").should()
                .dependOnClassesThat(resideInAPackage("io.jangada.server")
                        .and(DescribedPredicate.not(belongToAnyOf(StartException.class))))
                .check(House.CLASSES);
        classes().that().belongToAnyOf(StartException.class).should()
                .onlyDependOnClassesThat(resideInAPackage("java..")).check(House.CLASSES);
    }

    /** Netty 4.1 has no ticker. The Spring examples check every call into Netty, but only at the end of the gate. */
    @Test
    void onlyTheSimulatorUsesNettysTicker() {
        noClasses().that().resideOutsideOfPackage("io.jangada.simulation..").should()
                .dependOnClassesThat().haveFullyQualifiedName("io.netty.util.concurrent.Ticker")
                .check(House.CLASSES);
    }

    @Test
    void partsOfSimulationUseOnlyTheValuesOfItsFirstPackage() {
        DescribedPredicate<JavaClass> values = belongToAnyOf(Scenario.class, Fault.class,
                Size.class).onResultOf(JavaClass::getBaseComponentType);
        noClasses().that().resideInAPackage("io.jangada.simulation.*..").should()
                .dependOnClassesThat(resideInAPackage("io.jangada.simulation")
                        .and(DescribedPredicate.not(values)))
                .check(House.CLASSES);
        noClasses().that(values).should()
                .dependOnClassesThat(resideInAPackage("io.jangada.simulation..")
                        .and(DescribedPredicate.not(
                                values.or(
                                        resideInAPackage("io.jangada.simulation.internal.seed")))))
                .check(House.CLASSES);
    }

    /** The full names of the packages in the table of {@code module}, from its bottom. */
    private static List<String> table(String module) throws IOException {
        return rows(module).stream().flatMap(row -> names(row).stream())
                .map(name -> "io.jangada." + module + "." + name).toList().reversed();
    }

    private static List<String> rows(String module) throws IOException {
        return Files.readAllLines(ROOT.resolve("docs/reference/code.md")).stream()
                .dropWhile(line -> !line.startsWith("| package of `" + module + "` |")).skip(2)
                .takeWhile(line -> line.startsWith("|")).toList();
    }

    private static List<String> names(String row) {
        return NAME.matcher(row.split("\\|", -1)[1]).results().map(name -> name.group(1)).toList();
    }

    private static int row(List<String> table, JavaClass type) {
        return row(table, type.getPackageName());
    }

    /** The place of the folder that holds the package {@code name}; -1 if {@code table} does not have it. */
    private static int row(List<String> table, String name) {
        return IntStream.range(0, table.size())
                .filter(row -> (name + ".").startsWith(table.get(row) + ".")).findFirst()
                .orElse(-1);
    }
}
