// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Spring Boot's libraries have all that Jangada calls, also on paths that no other test takes. */
class LinkageTest {
    private static final String LIBRARIES = "(io.netty|io.prometheus|io.micrometer|org.slf4j"
            + "|org.yaml|com.google.gson|com.google.protobuf)\\..*";
    /** These use Netty 4.2 only if the application has passed or asked for its types. */
    private static final String GUARDED = ".*\\.(NettyLoops.isEpoll|TcpRuntime.ioHandlers)\\(.*";

    @Test
    void everyCallHasItsTarget() {
        List<JavaAccess<?>> calls = new ClassFileImporter()
                .withImportOption(location -> !location.contains("/io/jangada/api/"))
                .importPackages("io.jangada").stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(call -> call.getTargetOwner().getName().matches(LIBRARIES))
                // ArchUnit does not find the methods of Object in an interface.
                .filter(call -> !call.getName().matches("equals|hashCode|toString|getClass"))
                .filter(call -> !call.getOrigin().getFullName().matches(GUARDED)).toList();

        assertTrue(calls.size() > 1_000, calls.size() + " calls");
        assertEquals(List.of(), calls.stream()
                .filter(call -> call.getTarget().resolveMember().isEmpty())
                .map(JavaAccess::getDescription).toList());
    }
}
