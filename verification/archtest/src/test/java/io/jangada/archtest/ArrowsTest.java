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
import com.tngtech.archunit.core.domain.JavaClass;
import io.jangada.raftnode.Membership;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftHostBuilder;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.Session;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may depend on whom, where Maven's arrows, which are transitive, say too little. */
class ArrowsTest {

    /** A module's package, and the packages of ours that it may know, separated by blanks. */
    @ParameterizedTest
    @CsvSource({
        "io.jangada.raft,         ''",
        "io.jangada.conformance,  'io.jangada.raft'",
        "io.jangada.wal,          'io.jangada.raft.model'",
        "io.jangada.network,      'io.jangada.raft.model'",
        "io.jangada.raftnode,     'io.jangada.raft io.jangada.wal io.jangada.network'",
        "io.jangada.checker,      ''",
        "io.jangada.mvcc,         ''",
        "io.jangada.bbolt,        ''",
        "io.jangada.server,       'io.jangada.raft io.jangada.raftnode io.jangada.mvcc io.jangada.api io.jangada.wal io.jangada.network io.jangada.bbolt'",
        "io.jangada.testkit,      'io.jangada.raft io.jangada.raftnode io.jangada.server io.jangada.api io.jangada.wal io.jangada.network'",
        "io.jangada.simulation,   'io.jangada.raft io.jangada.raftnode io.jangada.mvcc io.jangada.server io.jangada.api io.jangada.wal io.jangada.network io.jangada.checker'",
        "io.jangada.cli,          'io.jangada.server io.jangada.api'",
        "io.jangada.proof,        'io.jangada.server io.jangada.api io.jangada.cli io.jangada.conformance io.jangada.checker io.jangada.simulation'"})
    void knowsOnlyWhatItMay(String module, String allowed) {
        DescribedPredicate<JavaClass> ofOurs = resideInAPackage("io.jangada..");
        DescribedPredicate<JavaClass> may = resideInAnyPackage(
                (module + ".. " + allowed.replace(" ", ".. ") + "..").trim().split(" "));
        assertThat(House.CLASSES.that(resideInAPackage(module + ".."))).as("classes of " + module)
                .isNotEmpty();
        noClasses().that().resideInAPackage(module + "..")
                .should().dependOnClassesThat(ofOurs.and(DescribedPredicate.not(may)))
                .check(House.CLASSES);
    }

    /** A format that others may take as it is. */
    @Test
    void bboltKnowsTheJdkAlone() {
        classes().that().resideInAPackage("io.jangada.bbolt..").should()
                .onlyDependOnClassesThat(resideInAnyPackage("io.jangada.bbolt..", "java..",
                        "org.jspecify.annotations", ""))
                .check(House.CLASSES);
    }

    /** The public package of raftnode wires the packages below it, which use its values: {@link #partsOfRaftnodeUseOnlyThoseBelow}. */
    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.jangada.(**)").should().beFreeOfCycles()
                .ignoreDependency(resideInAPackage("io.jangada.raftnode"),
                        resideInAPackage("io.jangada.raftnode.*"))
                .check(House.CLASSES);
    }

    /** From the ground up. None of them knows the classes that wire them. */
    @Test
    void partsOfRaftnodeUseOnlyThoseBelow() {
        List<String> parts = List.of("loops", "trace", "entries", "membership", "host", "storage",
                "snapshots",
                "group",
                "leadership",
                "recovery", "gossip", "apply", "log", "reads", "sessions", "messages", "internal");
        for (int i = 0; i < parts.size(); i++) {
            String[] above = parts.subList(i + 1, parts.size()).stream()
                    .map(part -> "io.jangada.raftnode." + part).toArray(String[]::new);
            noClasses().that().resideInAPackage("io.jangada.raftnode." + parts.get(i)).should()
                    .dependOnClassesThat(resideInAnyPackage(above).or(belongToAnyOf(RaftHost.class,
                            RaftHostBuilder.class, RaftNode.class, Membership.class,
                            Session.class)))
                    .check(House.CLASSES);
        }
        assertThat(House.CLASSES.that(resideInAPackage("io.jangada.raftnode.*"))).isNotEmpty()
                .allMatch(one -> parts.contains(one.getPackageName()
                        .substring("io.jangada.raftnode.".length())));
    }
}
