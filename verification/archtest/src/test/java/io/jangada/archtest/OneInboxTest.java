// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import io.jangada.raft.RawNode;
import io.jangada.raft.Ready;
import io.jangada.raftnode.EventLoop;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The inbox is the only way into a group, and only the engine carries out what the core hands out (ADR 35). */
@Tag("slow")
class OneInboxTest {
    private static final String RAFTNODE = "io.jangada.raftnode.";
    private static final Set<String> CORE_QUERIES = Set.of("term", "termAt", "leader",
            "basicStatus", "status", "logPositions", "hasReady");

    /** {@code LoadedGroup} only prepares it. */
    @Test
    void partsChangeTheCoreOnlyThroughItsQueues() {
        assertThat(origins(accesses()
                .filter(access -> access.getTargetOwner().isEquivalentTo(RawNode.class)
                        && !CORE_QUERIES.contains(access.getName()))))
                .containsExactly("Core", "LoadedGroup");
    }

    /** The others only watch. */
    @Test
    void onlyTheEngineCarriesOutAReady() {
        assertThat(origins(accesses()
                .filter(access -> access.getTargetOwner().isEquivalentTo(Ready.class))))
                .containsExactly("GroupEngine", "LogListeners", "Readys", "Timeline");
    }

    /** Every other class gets the parts that it uses as arguments. */
    @Test
    void onlyTheAssemblySeesAllPartsOfAHost() {
        Set<String> shared = Set.of("HostLoops", "HostDisk", "HostPeers", "HostRepair");
        assertThat(origins(accesses()
                .filter(access -> shared.contains(access.getTargetOwner().getSimpleName())
                        && !shared.contains(access.getOriginOwner().getSimpleName()))))
                .containsExactly("GroupRecovery", "LoadedGroup", "OpenHost", "RunningNode");
    }

    /** The other exceptions serve the whole host, or outlive their group. */
    @Test
    void partsPostTheirTasksToTheInbox() {
        var ofAGroup = resideInAnyPackage(Stream
                .of("proposals", "reads", "log", "snapshots", "membership", "leadership", "repair",
                        "state", "apply", "sessions", "checks")
                .map(RAFTNODE::concat).toArray(String[]::new));
        assertThat(origins(accesses().filter(access -> ofAGroup.test(access.getOriginOwner())
                && access.getTargetOwner().isAssignableTo(EventLoop.class))))
                .containsExactly("Inbox", "LateProposals", "LeaderBalancer", "LeaderDrain",
                        "MemberFile",
                        "PartialSnapshot", "SnapshotSlots");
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
