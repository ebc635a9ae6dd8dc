// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the server's released wiring and its internal wiring apart. */
@Tag("slow")
class ServerWiringTest {
    private static final Pattern AMBIENT = Pattern
            .compile("(grpc\\.|Request)Context(\\.current|\\.ambient|\\$Key\\.get\\(\\))"
                    + "|RequestTrace\\.(current|carry)");

    /** A public signature is promised for ever, and its types can then never move. 0.5.0 has released two such signatures. */
    @Test
    void releasedClassesShowNoFurtherInternalType() {
        assertThat(server().filter(type -> !isInternal(type) && isVisible(type))
                .flatMap(type -> type.getMembers().stream())
                .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                .filter(member -> member.getAllInvolvedRawTypes().stream()
                        .anyMatch(ServerWiringTest::isInternal))
                .map(ServerWiringTest::name))
                .containsExactlyInAnyOrder("ServerMetrics.attachLoad", "Traces.store");
    }

    /** Each of these serves a released method, whose callers may have put the call into gRPC's thread-local context (ADR 40). */
    @Test
    void onlyAdaptersReadTheAmbientContext() {
        assertThat(server().flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(use -> AMBIENT.matcher(use.getTarget().getFullName()).find())
                .filter(use -> !CompatibilityCodeTest.isDeprecated(use.getOrigin()))
                .map(use -> name(use.getOrigin()))
                .filter(reader -> !reader.matches("Request(Context|Trace)\\..*")))
                .containsOnly("FrontDoor.intercept", "Handler.startCall", "LeaderCalls$Call.<init>",
                        "LocalMember.propose", "LocalMember.whenPermitted");
    }

    private static Stream<JavaClass> server() {
        return House.CLASSES.that(resideInAPackage("io.jangada.server..")).stream();
    }

    private static boolean isInternal(JavaClass type) {
        return type.getName().startsWith("io.jangada.") && Jars.isInternal(type.getPackageName());
    }

    private static boolean isVisible(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && type.getEnclosingClass().map(ServerWiringTest::isVisible).orElse(true);
    }

    private static String name(JavaMember member) {
        return member.getFullName().replaceAll("^[a-z.]+|\\(.*", "");
    }
}
