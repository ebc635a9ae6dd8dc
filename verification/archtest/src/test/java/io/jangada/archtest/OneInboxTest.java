// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import io.jangada.raft.RawNode;
import io.jangada.raft.node.Node;
import io.jangada.raftnode.EventLoop;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Events are the only way into a group, and effects the only way from a part to the core (ADR 35). */
@Tag("slow")
class OneInboxTest {
    static final List<String> PARTS = List.of("proposals", "reads", "log", "snapshots",
            "membership", "leadership", "repair");
    private static final String RAFTNODE = "io.jangada.raftnode.";
    private static final Set<String> CORE_QUERIES = Set.of("<init>", "term", "termAt", "leader",
            "basicStatus", "status", "logPositions", "hasReady", "channels");

    @Test
    void onlyTheEngineDrivesTheCore() {
        var core = belongToAnyOf(Node.class, RawNode.class);
        assertThat(origins(accesses().filter(access -> core.test(access.getTargetOwner())
                && !CORE_QUERIES.contains(access.getName())))).containsExactly("GroupEngine");
    }

    /** Every other class gets the parts that it uses as arguments. */
    @Test
    void onlyTheEngineAndTheAssemblyReadThePartsOfAHost() {
        assertThat(origins(accesses().filter(access -> access instanceof JavaFieldAccess
                && access.getTargetOwner().getName().equals(RAFTNODE + "host.OpenHost"))))
                .containsExactly("GroupEngine", "OpenHost", "RunningNode");
    }

    /** The exceptions serve the whole host, or outlive their group. */
    @Test
    void partsPostNoClosuresToALoop() {
        var ofAGroup = resideInAnyPackage(
                Stream.concat(PARTS.stream(), Stream.of("state", "apply", "sessions", "checks"))
                        .map(RAFTNODE::concat).toArray(String[]::new));
        assertThat(origins(accesses().filter(access -> ofAGroup.test(access.getOriginOwner())
                && access.getTargetOwner().isAssignableTo(EventLoop.class))))
                .containsExactly("LateProposals", "LeaderBalancer", "LeaderDrain", "MemberFile",
                        "PartialSnapshot", "SnapshotSlots", "Watchdog");
    }

    @ParameterizedTest
    @FieldSource("PARTS")
    void partKnowsNoOtherPart(String part) {
        noClasses().that().resideInAPackage(RAFTNODE + part).should()
                .dependOnClassesThat(resideInAnyPackage(PARTS.stream()
                        .filter(other -> !other.equals(part)).map(RAFTNODE::concat)
                        .toArray(String[]::new)))
                .check(House.CLASSES);
    }

    private static Stream<JavaAccess<?>> accesses() {
        return House.CLASSES.that(resideInAPackage(RAFTNODE + ".")).stream()
                .flatMap(type -> type.getAccessesFromSelf().stream());
    }

    private static List<String> origins(Stream<JavaAccess<?>> accesses) {
        return accesses.map(JavaAccess::getOriginOwner).map(JavaClass::getSimpleName).distinct()
                .sorted().toList();
    }
}
